package io.raftctl.server.etcd;

import io.raftctl.api.Address;
import io.raftctl.api.CommandSize;
import io.raftctl.service.Logins;
import io.raftctl.service.admin.MemberAttributes;
import io.raftctl.service.lifecycle.AssembledServices;
import io.raftctl.service.store.Retention;
import io.raftctl.service.store.StoreUpkeep;
import io.raftctl.store.request.RequestRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// How a node serves clients of etcd.
///
/// @param clients further ports for clients, besides the one for clients and nodes
/// @param members further addresses on which the node serves other nodes
/// @param monitoring ports with metrics and the health of the node only
/// @param attributes the name and the URLs that lists of members show. A URL with port 0 gets the
///   port of the listener at the same position in `clients`
/// @param operationsMax the most comparisons, or operations of a branch, in a transaction
/// @param requestBytesMax the largest write
/// @param quotaBytes the size beyond which the store accepts only commands that do not increase it,
///   such as deletions and compactions
/// @param historyBytes as in [io.raftctl.store.request.Request.Settings]
/// @param retention how much history the cluster keeps
/// @param progressInterval how often idle watches report the newest revision, if their clients want
///   that
/// @param certificatesNameUsers whether the common name of a certificate counts as a user
/// @param learnersMax the most learners that clients of etcd may add
public record EtcdSettings(
    List<Listener> clients,
    List<Address> members,
    List<Listener> monitoring,
    MemberAttributes attributes,
    int operationsMax,
    int requestBytesMax,
    long quotaBytes,
    long historyBytes,
    Retention retention,
    Duration progressInterval,
    Logins.Lifetime loginLifetime,
    boolean certificatesNameUsers,
    int learnersMax,
    ClientApiOptions api) {
  /// The version of etcd that the node follows.
  public static final String VERSION = "3.7.1";

  /// The version of etcd whose format the snapshots have.
  public static final String STORAGE_VERSION = "3.6.0";

  /// The settings of a node with one address for clients and nodes.
  public static final EtcdSettings DEFAULT = ofNode(0);

  /// The end of a URL whose port the system chooses.
  private static final Pattern ANY_PORT = Pattern.compile(":0/?$");

  public EtcdSettings {
    clients = List.copyOf(clients);
    members = List.copyOf(members);
    monitoring = List.copyOf(monitoring);
  }

  /// The default settings, with a limit of the history.
  public static EtcdSettings ofNode(long historyBytes) {
    return new EtcdSettings(
        List.of(),
        List.of(),
        List.of(),
        MemberAttributes.NONE,
        RequestRules.OPERATIONS_MAX,
        CommandSize.DEFAULT_BYTES_MAX,
        Long.MAX_VALUE,
        historyBytes,
        new Retention.Unlimited(),
        Duration.ofMinutes(10),
        Logins.Lifetime.DEFAULT,
        true,
        1,
        ClientApiOptions.DEFAULT);
  }

  public AssembledServices.Settings ofServices() {
    var upkeep = new StoreUpkeep.Limits(historyBytes, Runtime.getRuntime().maxMemory());
    return new AssembledServices.Settings(
        operationsMax,
        requestBytesMax,
        loginLifetime,
        api.passwordCost(),
        retention,
        progressInterval,
        () -> upkeep);
  }

  /// Whether `raftctl etcd` has started the node.
  public boolean isOfEtcdCommand() {
    return !attributes.equals(MemberAttributes.NONE);
  }

  /// The attributes of the node once it listens.
  ///
  /// @param open the addresses of [#clients], with the ports that the system has chosen
  public MemberAttributes attributesAt(List<Address> open) {
    List<String> urls = new ArrayList<>(attributes.clientUrls());
    for (int i = 0; i < Math.min(urls.size(), open.size()); i++) {
      urls.set(i, ANY_PORT.matcher(urls.get(i)).replaceFirst(":" + open.get(i).port()));
    }
    return new MemberAttributes(attributes.name(), urls);
  }
}
