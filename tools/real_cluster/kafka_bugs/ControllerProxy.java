// A TCP proxy in front of a controller listener. It delays selected requests, and changes no bytes.
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;

final class ControllerProxy {
  /** Delays the matching requests that arrive between its creation and its release. */
  static final class Hold {
    private final ApiKeys api;
    private final String clientId;
    private final CountDownLatch released = new CountDownLatch(1);
    private volatile boolean hasRequest;

    private Hold(ApiKeys api, String clientId) {
      this.api = api;
      this.clientId = clientId;
    }

    void awaitRequest() throws Exception {
      Experiment.await(api + " from client " + clientId, () -> hasRequest);
    }

    void release() {
      released.countDown();
    }

    private void delay(RequestHeader header) throws InterruptedException {
      if (header.apiKey() != api || !clientId.equals(header.clientId())) return;
      hasRequest = true;
      released.await();
    }
  }

  private final List<Hold> holds = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final int controllerPort;

  /** Takes over the advertised port of a controller that has not yet started, until this JVM exits. */
  ControllerProxy(LocalQuorum quorum, int controller) throws IOException {
    controllerPort = quorum.moveControllerListener(controller);
    var listener = new ServerSocket(quorum.port(controller), 0, InetAddress.getByName(LocalQuorum.HOST));
    threads.submit(() -> {
      while (true) {
        Socket client = listener.accept();
        threads.execute(() -> forwardRequests(client));
      }
    });
  }

  Hold hold(ApiKeys api, String clientId) {
    Hold hold = new Hold(api, clientId);
    holds.add(hold);
    return hold;
  }

  /** The requests that it already delays still wait for its release. */
  void passNewRequests(Hold hold) {
    holds.remove(hold);
  }

  private void forwardRequests(Socket client) {
    try (client; Socket controller = new Socket(LocalQuorum.HOST, controllerPort)) {
      threads.submit(() -> {
        try (client) {
          return controller.getInputStream().transferTo(client.getOutputStream());
        }
      });
      var input = new DataInputStream(client.getInputStream());
      while (true) {
        byte[] request = new byte[input.readInt()];
        input.readFully(request);
        RequestHeader header = RequestHeader.parse(ByteBuffer.wrap(request));
        for (Hold hold : holds) hold.delay(header); // iterates over the holds that exist now
        var frame = ByteBuffer.allocate(Integer.BYTES + request.length).putInt(request.length).put(request);
        controller.getOutputStream().write(frame.array());
      }
    } catch (IOException | InterruptedException disconnected) {
      // Both sockets are now closed, and a client that is still running reconnects.
    }
  }
}
