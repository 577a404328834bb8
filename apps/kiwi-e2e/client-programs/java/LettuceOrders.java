import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import java.util.List;

/** A plain client of Lettuce, with default settings. */
record LettuceOrders(StatefulRedisConnection<String, String> connection) implements Orders.Client {
  static void main() {
    try (var client = RedisClient.create()) {
      new Orders(port -> new LettuceOrders(client.connect(RedisURI.create("127.0.0.1", port))))
          .followAll();
    }
  }

  public void ping() {
    connection.sync().ping();
  }

  public void command(String key) {
    connection.sync().incr(key);
  }

  public void pipeline(List<String> steps) throws Exception {
    for (var reply : queue(steps)) reply.get();
  }

  public void transaction(List<String> steps) throws Exception {
    connection.async().multi();
    var replies = queue(steps);
    connection.async().exec().get();
    for (var reply : replies) reply.get();
  }

  public void close() {
    connection.close();
  }

  private List<RedisFuture<?>> queue(List<String> steps) {
    var queue = connection.async();
    return steps.stream()
        .<RedisFuture<?>>map(
            step -> step.equals("search") ? queue.ftSearch("index", "word5") : queue.incr(step))
        .toList();
  }
}
