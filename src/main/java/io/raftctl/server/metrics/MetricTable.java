package io.raftctl.server.metrics;

import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.raftctl.api.Latencies;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;

/// Metrics whose values are read at each request of Prometheus. In the methods, `labels` are the
/// names of the labels, separated by commas.
final class MetricTable {
  private final PrometheusRegistry registry = new PrometheusRegistry();

  /// Takes the histogram for some values of the labels.
  interface Histograms {
    void call(Latencies times, String... labels);
  }

  byte[] text() throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create()
        .write(text, registry.scrape(), EscapingScheme.UNDERSCORE_ESCAPING);
    return text.toByteArray();
  }

  void gauge(String name, String help, DoubleSupplier value) {
    gauge(name, help, "", sample -> sample.call(value.getAsDouble()));
  }

  void gauge(
      String name, String help, String labels, Consumer<GaugeWithCallback.Callback> samples) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(names(labels))
        .callback(samples)
        .register(registry);
  }

  void counter(String name, String help, DoubleSupplier value) {
    counter(name, help, "", sample -> sample.call(value.getAsDouble()));
  }

  void histogram(String name, String help, Latencies times) {
    histogram(name, help, "", sample -> sample.call(times));
  }

  void counter(
      String name, String help, String labels, Consumer<CounterWithCallback.Callback> samples) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(names(labels))
        .callback(samples)
        .register(registry);
  }

  void histogram(String name, String help, String labels, Consumer<Histograms> samples) {
    registry.register(() -> {
      HistogramSnapshot.Builder all = HistogramSnapshot.builder().name(name).help(help);
      samples.accept(
          (times, values) -> all.dataPoint(point(times, Labels.of(names(labels), values))));
      return all.build();
    });
  }

  private static HistogramDataPointSnapshot point(Latencies times, Labels labels) {
    return HistogramDataPointSnapshot.builder()
        .labels(labels)
        .sum(times.sumSeconds())
        .classicHistogramBuckets(
            ClassicHistogramBuckets.of(
                IntStream.range(0, Latencies.BUCKETS)
                    .mapToDouble(Latencies::limitSeconds)
                    .toArray(),
                IntStream.range(0, Latencies.BUCKETS).mapToLong(times::count).toArray()))
        .build();
  }

  private static String[] names(String labels) {
    return labels.isEmpty() ? new String[0] : labels.split(",", -1);
  }
}
