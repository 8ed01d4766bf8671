const subscriptionSuffix = /\/subscriptions\/[^/]+$/i
const deadLetterSuffix = /\/\$deadletterqueue$/i

/** True for the sub-queue with the dead letters of a queue or subscription. */
export function isDeadLetterPath(path: string): boolean {
  return deadLetterSuffix.test(path)
}

/** True for what can be read and not be sent to. */
export function isReadOnlyPath(path: string): boolean {
  return isDeadLetterPath(path) || subscriptionSuffix.test(path)
}

/** What is published to for a source: the topic of a subscription, or the queue itself. */
export function destinationOf(path: string): string {
  return path.replace(subscriptionSuffix, '')
}
