/** The `topic` of an event in the outbox is this prefix, followed by its stream. */
export const streamTopic = 'stream:'

/** The topic of a stored command is this prefix and the name of its receiver. */
export const receiverTopic = 'service:'
