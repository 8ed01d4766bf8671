/** Tells a topic from an earlier one of the same name, and from its copy on another cluster. */
export interface TopicIdentity {
  /** The topic id, in base64 from Confluent's client and in base64url from KafkaJS. */
  readonly id: string
  /** The cluster id. Undefined if the client does not report it, and in commits of release 1.2 and earlier. */
  readonly cluster?: string | undefined
}

/**
 * What has become of a topic. A topic id changes when the topic is recreated, and also when it is mirrored, so only the
 * cluster id tells `recreated` from `moved`. If the earlier cluster is unknown, the topic is `recreatedOrMoved`.
 */
export type TopicChange = 'none' | 'recreated' | 'moved' | 'recreatedOrMoved'

/** Compares two identities of a topic. An unknown identity shows no change. */
export function changeOf(earlier: TopicIdentity | undefined, now: TopicIdentity | undefined): TopicChange {
  if (earlier === undefined || now === undefined || toBase64Url(earlier.id) === toBase64Url(now.id))
    return 'none'
  if (now.cluster === undefined || earlier.cluster === now.cluster) return 'recreated'
  return earlier.cluster === undefined ? 'recreatedOrMoved' : 'moved'
}

/** Only for comparisons: instances of earlier releases expect a commit to have the id as their client writes it. */
function toBase64Url(id: string): string {
  return id.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
}
