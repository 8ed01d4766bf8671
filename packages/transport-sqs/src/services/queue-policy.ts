interface Statement {
  readonly Effect?: string
  readonly Principal?: unknown
  readonly Action?: string | readonly string[]
  readonly Condition?: Readonly<Record<string, Readonly<Record<string, string | readonly string[]>>>>
}

/** The policy that lets one topic send to a queue. A queue has one topic, so its policy never changes. */
export function queuePolicy(queueArn: string, topicArn: string): string {
  return JSON.stringify({
    Version: '2012-10-17',
    Statement: [
      {
        Effect: 'Allow',
        Principal: { Service: 'sns.amazonaws.com' },
        Action: 'sqs:SendMessage',
        Resource: queueArn,
        Condition: { ArnEquals: { 'aws:SourceArn': topicArn } },
      },
    ],
  })
}

/** False if no statement lets the topic send. Denials and other conditions are not evaluated. */
export function mayAllowTopic(policy: string | undefined, topicArn: string): boolean {
  if (policy === undefined || policy === '') return false
  const { Statement = [] } = JSON.parse(policy) as { readonly Statement?: Statement | readonly Statement[] }
  return [Statement].flat().some(({ Effect, Principal = '*', Action = '*', Condition = {} }) => {
    const sources = Object.entries(Condition)
      .flatMap(([operator, keys]) => (/Not|Null/u.test(operator) ? [] : Object.entries(keys)))
      .filter(([key]) => key.toLowerCase() === 'aws:sourcearn')
    return (
      Effect === 'Allow' &&
      /"\*"|"sns\./u.test(JSON.stringify(Principal)) &&
      matches(Action, 'sqs:SendMessage') &&
      sources.every(([, patterns]) => matches(patterns, topicArn))
    )
  })
}

function matches(patterns: string | readonly string[], value: string): boolean {
  return [patterns].flat().some((pattern) => {
    const source = pattern
      .replaceAll(/[$()+.[\\\]^{|}]/gu, '\\$&')
      .replaceAll('*', '.*')
      .replaceAll('?', '.')
    return new RegExp(`^${source}$`, 'iu').test(value)
  })
}
