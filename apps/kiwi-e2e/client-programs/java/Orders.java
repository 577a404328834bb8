import module java.base;

/** Passes orders to the clients of one library: see src/clients/libraries.ts. */
final class Orders {
  interface Client extends AutoCloseable {
    void ping();

    void command(String key);

    void pipeline(List<String> steps) throws Exception;

    void transaction(List<String> steps) throws Exception;
  }

  private final Map<String, Client> clients = new ConcurrentHashMap<>();
  private final IntFunction<Client> connect;

  Orders(IntFunction<Client> connect) {
    this.connect = connect;
  }

  void followAll() {
    for (String line; (line = IO.readln()) != null; ) {
      var words = List.of(line.split(" "));
      Thread.startVirtualThread(() -> answer(words));
    }
  }

  private void answer(List<String> words) {
    var failure = "";
    try {
      follow(words.get(0), words.get(1), words.subList(2, words.size()));
    } catch (Throwable error) {
      failure = error.toString().replace('\n', ' ');
    }
    IO.println(words.get(0) + " " + failure);
  }

  private void follow(String name, String order, List<String> words) throws Exception {
    switch (order) {
      case "connect" -> {
        clients.put(name, connect.apply(Integer.parseInt(words.getFirst())));
        clients.get(name).ping();
      }
      case "command" -> clients.get(name).command(words.getFirst());
      case "pipeline" -> clients.get(name).pipeline(words);
      case "transaction" -> clients.get(name).transaction(words);
      default -> clients.remove(name).close();
    }
  }
}
