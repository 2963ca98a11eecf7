/** The main class. docs/design/extension.md describes the packages, each of which imports only those below it. */
package zkentrypoint;
