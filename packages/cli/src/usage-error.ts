/** An invalid command line; the message says how to correct it. Results in exit code 2. */
export class UsageError extends Error {}
