package io.raftctl.lab.testraft.sample;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// [SampleRaft] as a process. Its arguments are the least election timeout in milliseconds, and the
/// names of traits and bugs.
public final class SampleProgram {
  private SampleProgram() {}

  /// The command that runs it.
  public static List<String> command(int timeoutMillis, Enum<?>... choices) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String path =
        Stream.of(SampleProgram.class, Json.class, JsonObject.class)
            .map(SampleProgram::classPathEntry)
            .collect(Collectors.joining(":"));
    return Stream.concat(
            Stream.of(
                java,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-cp",
                path,
                SampleProgram.class.getName(),
                "" + timeoutMillis),
            Stream.of(choices).map(Enum::name))
        .toList();
  }

  /// The folder or jar that contains the class.
  static String classPathEntry(Class<?> type) {
    String url = type.getProtectionDomain().getCodeSource().getLocation().toString();
    return Path.of(URI.create(url)).toString();
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Set<Enum<?>> choices = new HashSet<>(List.of(Trait.values()));
    choices.addAll(List.of(Bug.values()));
    choices.removeIf(it -> !List.of(arguments).contains(it.name()));
    Path file = Path.of(System.getenv("RAFTCTL_DATA_DIR"), "state.json");
    JsonObject stored = Files.exists(file) ? Json.object(Files.readString(file)) : new JsonObject();
    List<String> output = new ArrayList<>();
    SampleRaft raft =
        new SampleRaft(
            choices,
            1_000 * Long.parseLong(arguments[0]),
            new SplittableRandom(),
            stored,
            output::add);
    BlockingQueue<String> input = new LinkedBlockingQueue<>();
    Thread reader =
        Thread.ofPlatform()
            .start(() ->
                new BufferedReader(new InputStreamReader(System.in, UTF_8))
                    .lines()
                    .forEach(input::add));
    while (reader.isAlive()) {
      String line = input.poll(5, TimeUnit.MILLISECONDS);
      if (line != null) {
        raft.receive(line, System.nanoTime() / 1_000);
      }
      raft.tick(System.nanoTime() / 1_000);
      if (!output.isEmpty() && !raft.stored().equals(stored)) {
        stored = raft.stored();
        Files.move(
            Files.writeString(file.resolveSibling("new"), JsonWriter.string(stored)),
            file,
            StandardCopyOption.ATOMIC_MOVE);
      }
      output.forEach(System.out::println);
      output.clear();
    }
  }
}
