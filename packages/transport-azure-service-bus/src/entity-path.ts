const subscriptionSuffix = /\/subscriptions\/([^/]+)$/i
const deadLetterSuffix = /\/\$deadletterqueue$/i

/** True for the sub-queue with the dead letters of a queue or subscription. */
export function isDeadLetterPath(path: string): boolean {
  return deadLetterSuffix.test(path)
}

/** True for receive-only paths: subscriptions and dead-letter queues. */
export function isReadOnlyPath(path: string): boolean {
  return isDeadLetterPath(path) || subscriptionSuffix.test(path)
}

/** The publish destination for a source: the subscription's topic, or the queue itself. */
export function destinationOf(path: string): string {
  return path.replace(subscriptionSuffix, '')
}

/** The queue or topic that a path belongs to, in lower case. */
export function rootOf(path: string): string {
  return destinationOf(path.replace(deadLetterSuffix, '')).toLowerCase()
}

/** The name of the subscription in a path; undefined for a queue. */
export function subscriptionOf(path: string): string | undefined {
  return subscriptionSuffix.exec(path.replace(deadLetterSuffix, ''))?.[1]
}
