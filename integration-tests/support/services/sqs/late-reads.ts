import { refuseSns, type SnsAnswer } from './sns-rules.ts'
import { refuse, type JsonObject, type SqsAnswer } from './sqs-rules.ts'

/** The eventual consistency of AWS: a new object appears after a delay, and its attributes after the same delay again. */
export interface LateReads {
  sqs(action: string, body: JsonObject, passOn: () => Promise<SqsAnswer>): Promise<SqsAnswer>
  sns(fields: URLSearchParams, passOn: () => Promise<SnsAnswer>): Promise<SnsAnswer>
}

const nameOf = (urlOrArn: unknown): string => String(urlOrArn).split(/[/:]/u).at(-1) ?? ''
const element = (xml: string, name: string): string | undefined =>
  new RegExp(`<${name}>([^<]*)`, 'u').exec(xml)?.[1]

export function createLateReads(delayMs: number): LateReads {
  /** By the name of a queue or topic, or the ARN of a subscription. */
  const createdAt = new Map<string, number>()
  const note = (key = ''): void => {
    if (!createdAt.has(key)) createdAt.set(key, performance.now())
  }
  const ageOf = (key = ''): number => performance.now() - (createdAt.get(key) ?? -Infinity)
  const isHidden = (key?: string): boolean => ageOf(key) < delayMs
  const lacksAttributes = (key?: string): boolean => ageOf(key) < 2 * delayMs

  return {
    async sqs(action, body, passOn) {
      const name = nameOf(body['QueueName'] ?? body['QueueUrl'])
      if (action === 'CreateQueue') note(name)
      else if (isHidden(name)) return refuse('QueueDoesNotExist')
      const answer = await passOn()
      if (action !== 'GetQueueAttributes' || answer.status !== 200 || !lacksAttributes(name)) return answer
      const early = Object.entries(answer.body['Attributes'] ?? {}).filter(([key]) => !key.endsWith('Policy'))
      return { ...answer, body: { Attributes: Object.fromEntries(early) } }
    },
    async sns(fields, passOn) {
      const action = fields.get('Action')
      const subscription = fields.get('SubscriptionArn') ?? 'none'
      if (action === 'CreateTopic') note(nameOf(fields.get('Name')))
      if (isHidden(nameOf(fields.get('TopicArn'))) || isHidden(subscription))
        return refuseSns('NotFound', 404)
      const { status, xml } = await passOn()
      if (action === 'Subscribe' && status === 200) note(element(xml, 'SubscriptionArn'))
      if (action === 'GetSubscriptionAttributes' && lacksAttributes(subscription))
        return {
          status,
          xml: xml.replaceAll(/<entry>\s*<key>(?:RawMessageDelivery|RedrivePolicy)<.*?<\/entry>/gsu, ''),
        }
      if (action?.startsWith('List') !== true) return { status, xml }
      const listed = (member: string): string =>
        isHidden(element(member, 'SubscriptionArn') ?? nameOf(element(member, 'TopicArn'))) ? '' : member
      return { status, xml: xml.replaceAll(/<member>.*?<\/member>/gsu, listed) }
    },
  }
}
