package kafka.controller;

import kafka.zk.KafkaZkClient;
import kafka.zookeeper.AsyncRequest;
import kafka.zookeeper.AsyncResponse;
import kafka.zookeeper.ZooKeeperClient;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import scala.collection.Seq;

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.function.Consumer;

/** A ZooKeeper server in this process, on a free port of the loopback interface. */
final class LocalZooKeeper implements AutoCloseable {
    private static final int TIMEOUT_MS = 600_000;  // no session may expire on a busy machine

    /** The client with which a history changes and inspects the znodes. */
    final KafkaZkClient admin;
    /** The client of all controllers. */
    final KafkaZkClient observed;
    /** Gets the first request of each round trip of `observed`, before the controller sees the responses. */
    Consumer<AsyncRequest> afterRoundTrip;

    private final File folder = Files.createTempDirectory("fencepost-oracle").toFile();
    private final ServerCnxnFactory server;

    LocalZooKeeper() throws IOException, InterruptedException {
        System.setProperty("zookeeper.forceSync", "no");
        server = ServerCnxnFactory.createFactory(new InetSocketAddress("127.0.0.1", 0), 0);
        server.startup(new ZooKeeperServer(folder, folder, TIMEOUT_MS / 10));
        admin = connect(request -> { });
        observed = connect(request -> afterRoundTrip.accept(request));
    }

    /** Leaves only the znodes of a cluster that has never had a broker. */
    void reset() {
        for (String path : new String[] {"/brokers", "/config", "/controller", "/controller_epoch", "/feature"}) {
            delete(path);
        }
        admin.createTopLevelPaths();
    }

    void delete(String path) {
        admin.deleteRecursive(path, -1);
    }

    @Override
    public void close() throws IOException {
        admin.close();
        observed.close();
        server.shutdown();
        Utils.delete(folder);
    }

    private KafkaZkClient connect(Consumer<AsyncRequest> listener) {
        ZooKeeperClient client = new ZooKeeperClient("127.0.0.1:" + server.getLocalPort(), TIMEOUT_MS, TIMEOUT_MS, 100,
                Time.SYSTEM, "oracle", "oracle", new ZKClientConfig(), "oracle") {
            @Override
            public <R extends AsyncRequest> Seq<AsyncResponse> handleRequests(Seq<R> requests) {
                Seq<AsyncResponse> responses = super.handleRequests(requests);
                if (!requests.isEmpty()) listener.accept(requests.head());
                return responses;
            }
        };
        return new KafkaZkClient(client, false, Time.SYSTEM, false);
    }
}
