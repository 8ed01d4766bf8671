/** The `topic` of an event in the outbox is this prefix, followed by its stream. */
export const streamTopic = 'stream:'
