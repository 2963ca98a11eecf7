/** What this process has started. Starts are most of the cost of a test, and do not depend on the machine's speed. */
export const counts = { memberStarts: 0, commandCalls: 0 };
