import java.util.List;
import redis.clients.jedis.PipeliningBase;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.Response;

/** A plain client of Jedis, with default settings. */
record JedisOrders(RedisClient client) implements Orders.Client {
  static void main() {
    new Orders(port -> new JedisOrders(RedisClient.create("127.0.0.1", port))).followAll();
  }

  public void ping() {
    client.ping();
  }

  public void command(String key) {
    client.incr(key);
  }

  public void pipeline(List<String> steps) {
    try (var pipeline = client.pipelined()) {
      var replies = queue(pipeline, steps);
      pipeline.sync();
      replies.forEach(Response::get);
    }
  }

  public void transaction(List<String> steps) {
    try (var transaction = client.multi()) {
      var replies = queue(transaction, steps);
      transaction.exec();
      replies.forEach(Response::get);
    }
  }

  public void close() {
    client.close();
  }

  private static List<Response<?>> queue(PipeliningBase queue, List<String> steps) {
    return steps.stream()
        .<Response<?>>map(
            step -> step.equals("search") ? queue.ftSearch("index", "word5") : queue.incr(step))
        .toList();
  }
}
