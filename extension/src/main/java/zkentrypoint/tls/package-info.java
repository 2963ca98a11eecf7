/** Makes TLS connections cheap, and paces their handshakes. */
package zkentrypoint.tls;
