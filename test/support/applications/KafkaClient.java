import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Makes Kafka's own clients, with their default settings, available to kafka-client.ts. A request is the line
 * "ID COMMAND ARGUMENT...", and its response is "ID ok WORD..." or "ID failed MESSAGE". Requests run concurrently.
 */
public final class KafkaClient {
  private final Map<String, Object> settings;
  private final Admin admin;
  private final KafkaProducer<String, String> producer;

  private KafkaClient(String bootstrapServers) {
    settings = Map.of("bootstrap.servers", bootstrapServers);
    admin = Admin.create(settings);
    producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  public static void main(String[] args) throws IOException {
    KafkaClient client = new KafkaClient(args[0]);
    ExecutorService threads = Executors.newCachedThreadPool();
    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      List<String> words = List.of(line.split(" "));
      threads.execute(() -> client.respond(words.get(0), words.get(1), words.subList(2, words.size())));
    }
    System.exit(0);
  }

  private void respond(String id, String command, List<String> arguments) {
    try {
      System.out.println(id + " ok " + String.join(" ", run(command, arguments)));
    } catch (ExecutionException | InterruptedException | RuntimeException error) {
      System.out.println(id + " failed " + error.toString().replace('\n', ' '));
    }
  }

  private List<String> run(String command, List<String> arguments) throws ExecutionException, InterruptedException {
    switch (command) {
      case "create-topic":
        NewTopic topic =
            new NewTopic(arguments.get(0), Integer.parseInt(arguments.get(1)), Short.parseShort(arguments.get(2)));
        admin.createTopics(List.of(topic)).all().get();
        return List.of();
      case "list-topics":
        return List.copyOf(admin.listTopics().names().get());
      case "list-brokers":
        return admin.describeCluster().nodes().get().stream().map(broker -> broker.idString()).toList();
      case "count-in-sync-replicas":
        return describe(arguments.get(0)).partitions().stream().map(each -> String.valueOf(each.isr().size())).toList();
      case "produce":
        producer.send(new ProducerRecord<>(arguments.get(0), arguments.get(1), arguments.get(1))).get();
        return List.of();
      case "consume":
        return consume(arguments.get(0));
      default:
        throw new IllegalArgumentException("unknown command " + command);
    }
  }

  private TopicDescription describe(String topic) throws ExecutionException, InterruptedException {
    return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
  }

  /** Returns the values of all records in the topic. */
  private List<String> consume(String topic) throws ExecutionException, InterruptedException {
    List<TopicPartition> partitions =
        describe(topic).partitions().stream().map(each -> new TopicPartition(topic, each.partition())).toList();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      List<String> values = new ArrayList<>();
      while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
        consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
      }
      return values;
    }
  }
}
