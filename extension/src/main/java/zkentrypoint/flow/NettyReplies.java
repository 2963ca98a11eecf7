package zkentrypoint.flow;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * The unsent replies of a Netty connection. They wait on the heap, and one slice at a time moves on to TLS and the
 * socket. ZooKeeper would copy them all into direct memory, whether or not the client reads them.
 *
 * <p>Threads: only its event loop.
 */
public final class NettyReplies extends ChannelDuplexHandler {
    /** How many slices are sent before other connections get their turn. */
    private static final int SLICES_PER_TURN = 8;

    private final Flow flow;
    private final Runnable abort;
    private final Queue<Reply> replies = new ArrayDeque<>();
    private long queuedBytes;
    /** Set while a slice waits for the socket. */
    private boolean isWriting;

    private boolean isSending;
    private boolean isScheduled;

    public NettyReplies(Flow flow, Runnable abort) {
        this.flow = flow;
        this.abort = abort;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) message;
        int length = bytes.readableBytes();
        replies.add(new Reply(bytes, promise));
        queuedBytes += length;
        // ZooKeeper wraps the length, the header and the body, which may be from its cache
        // (NettyServerCnxn.sendBuffer).
        ByteBuf body = bytes instanceof CompositeByteBuf parts ? parts.component(parts.numComponents() - 1) : bytes;
        int xid = length < 2 * Integer.BYTES ? 0 : bytes.getInt(bytes.readerIndex() + Integer.BYTES);
        flow.recordQueued(xid, length, body.hasArray() ? body.array() : null);
        if (!context.channel().isActive()) discard();
    }

    /** Replies that follow each other closely share a slice, and so a TLS record and a system call. */
    @Override
    public void flush(ChannelHandlerContext context) {
        if (flow.ledger.hasRequests()) {
            sendLater(context);
        } else {
            send(context);
        }
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        send(context);
        context.close(promise);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        context.fireChannelInactive();
        discard();
    }

    private void sendLater(ChannelHandlerContext context) {
        if (isScheduled) return;
        isScheduled = true;
        context.executor().execute(() -> {
            isScheduled = false;
            send(context);
        });
    }

    private void send(ChannelHandlerContext context) {
        if (isSending) return;
        isSending = true;
        try {
            for (int slice = 0; slice < SLICES_PER_TURN && !isWriting && !replies.isEmpty(); slice++) {
                sendSlice(context);
            }
        } catch (RuntimeException | OutOfMemoryError error) {
            fail(context, error);
        } finally {
            isSending = false;
        }
        if (!isWriting && !replies.isEmpty()) sendLater(context);
    }

    private void sendSlice(ChannelHandlerContext context) {
        int length = (int) Math.min(queuedBytes, Transport.SLICE_BYTES);
        ByteBuf slice = context.alloc().ioBuffer(length, length);
        List<ChannelPromise> completed = new ArrayList<>();
        while (!replies.isEmpty()) {
            ByteBuf bytes = replies.element().bytes;
            slice.writeBytes(bytes, Math.min(bytes.readableBytes(), slice.writableBytes()));
            if (bytes.isReadable()) break;
            bytes.release();
            completed.add(replies.remove().promise);
        }
        queuedBytes -= length;
        isWriting = true;
        context.writeAndFlush(slice).addListener(write -> {
            isWriting = false;
            if (!write.isSuccess()) {
                fail(context, write.cause());
                completed.forEach(promise -> promise.tryFailure(write.cause()));
                return;
            }
            flow.recordSent(length);
            completed.forEach(ChannelPromise::trySuccess);
            send(context);
        });
    }

    /** ZooKeeper ignores a failed write, so its client would wait for the reply forever. */
    private void fail(ChannelHandlerContext context, Throwable cause) {
        if (context.channel().isActive()) context.fireExceptionCaught(cause);
        abort.run();
        discard();
    }

    private void discard() {
        queuedBytes = 0;
        ClosedChannelException closed = null;
        while (!replies.isEmpty()) {
            if (closed == null) closed = new ClosedChannelException();
            Reply reply = replies.remove();
            reply.bytes.release();
            reply.promise.tryFailure(closed);
        }
    }

    private record Reply(ByteBuf bytes, ChannelPromise promise) {}
}
