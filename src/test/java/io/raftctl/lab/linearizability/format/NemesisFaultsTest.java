package io.raftctl.lab.linearizability.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.linearizability.Operation;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A fault lasts until the nemesis heals it.
class NemesisFaultsTest {
  /// Action number N happens at time N.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "kill start                               | kill 1-2",
        "kill kill start start                    | kill 1-3",
        "kill kill start start start start        | kill 1-3",
        "pause resume                             | pause 1-2",
        "kill pause start resume                  | kill 1-3, pause 2-4",
        "pause pause kill kill resume resume start start | pause 1-5, kill 3-7",
        "kill-db pause-db start-db resume-db      | kill-db 1-3, pause-db 2-4",
        "start stop                               | start 1-2",
        "start start stop stop start stop stop    | start 1-3, start 5-6",
        "start                                    | start 1-",
        "start-partition stop-partition           | start-partition 1-2",
        "start-partition start-packet stop-partition stop-packet"
            + " | start-partition 1-3, start-packet 2-4",
        "kill start-partition start stop-partition | kill 1-3, start-partition 2-4",
        "partition heal                           | partition 1-2",
        "partition-start partition-stop           | partition-start 1-2",
        "isolate heal                             | isolate 1-2",
        "isolate stop                             | isolate 1-2",
        "bump strobe reset                        | bump 1-3, strobe 2-3",
        "bump-clock bump-clock reset-clock reset-clock | bump-clock 1-3",
        "kill start start-partition stop-partition kill | kill 1-2, start-partition 3-4, kill 5-",
        "start kill start stop                    | start 1-4, kill 2-3",
        "bitflip bitflip kill start               | bitflip 1-2, kill 3-4",
        "resume resume kill                       | kill 3-",
        "restart restart                          | restart 1-2",
      })
  void faultEndsWhenItIsHealed(String actions, String spans) {
    NemesisFaults faults = new NemesisFaults();
    long at = 0;
    for (String action : actions.split(" ")) {
      faults.add(action, ++at);
    }
    assertThat(
            faults.faults().stream()
                .map(it ->
                    "%s %d-%s"
                        .formatted(
                            it.what(),
                            it.begin(),
                            it.end() == Operation.OPEN ? "" : Long.toString(it.end())))
                .collect(Collectors.joining(", ")))
        .isEqualTo(spans);
  }
}
