/** JSON of a request or an answer. */
export type JsonObject = Readonly<Record<string, unknown>>

/** An answer with its HTTP status. */
export interface SqsAnswer {
  readonly status: number
  readonly body: JsonObject
}

/** Rejects what the real service refuses but one of the emulators accepts. */
export interface SqsRules {
  /** Passes a request on without its wrong entries, and answers for those. */
  apply(
    request: { readonly action: string; readonly body: JsonObject },
    passOn: (body: JsonObject) => Promise<SqsAnswer>,
  ): Promise<SqsAnswer>
  /** Moves time on, and returns the unsettled receives that expire by that. */
  skip(ms: number): readonly { readonly QueueUrl: string; readonly ReceiptHandle: string }[]
  /** The time until the first unsettled receive expires, without extensions that are still unanswered. */
  leastHiddenMs(): number
}

/** An error of the service. */
export function refuse(code: string, status = 400): SqsAnswer {
  return { status, body: { __type: `com.amazonaws.sqs#${code}`, message: `refused: ${code}` } }
}

interface Entry {
  readonly Id: string
  readonly MessageBody?: string
  readonly DelaySeconds?: number
  readonly MessageDeduplicationId?: string
  readonly MessageGroupId?: string
  readonly MessageAttributes?: Readonly<
    Record<string, { readonly StringValue?: string; readonly BinaryValue?: string }>
  >
  readonly ReceiptHandle?: string
  readonly VisibilityTimeout?: number
}

interface Receive {
  readonly atMs: number
  readonly queueUrl: string
  endsAtMs: number
  /** `endsAtMs` once the server has answered; 0 after a delete. */
  confirmedUntilMs: number
}

const longestHoldMs = 12 * 3_600_000

const refusedText = /[\u0000-\u0008\u000B\u000C\u000E-\u001F\uFFFE\uFFFF]/u
const attributeName = /^(?!\.)(?!.*\.\.)(?!aws\.)(?!amazon\.)[\w.-]{1,255}(?<!\.)$/iu
const id = /^[!-~]{1,128}$/u

/** Remembers what was received, to know which handles have expired. */
export function createSqsRules(): SqsRules {
  const receives = new Map<string, Receive>()
  let skippedMs = 0
  const nowMs = (): number => performance.now() + skippedMs
  const hidden = () => [...receives].filter(([, { confirmedUntilMs }]) => confirmedUntilMs > nowMs())

  const sendFault = ({
    entry,
    isFifo,
  }: {
    readonly entry: Entry
    readonly isFifo: boolean
  }): string | undefined => {
    const attributes = Object.entries(entry.MessageAttributes ?? {})
    const { MessageBody = '', DelaySeconds, MessageGroupId, MessageDeduplicationId } = entry
    if (MessageBody === '') return 'MissingParameter'
    if (refusedText.test(MessageBody)) return 'InvalidMessageContents'
    if (attributes.length > 10) return 'InvalidParameterValue'
    const isSound = attributes.every(([name, { StringValue, BinaryValue }]) => {
      const value = StringValue ?? BinaryValue ?? ''
      return attributeName.test(name) && value !== '' && !refusedText.test(value)
    })
    if (!isSound) return 'InvalidParameterValue'
    if (DelaySeconds !== undefined && (isFifo || DelaySeconds > 900)) return 'InvalidParameterValue'
    if (!isFifo && MessageDeduplicationId !== undefined) return 'InvalidParameterValue'
    const ids = [MessageGroupId, MessageDeduplicationId].filter((one) => one !== undefined)
    return ids.every((one) => id.test(one)) ? undefined : 'InvalidParameterValue'
  }
  const handleFault = ({
    entry,
    isFifo,
  }: {
    readonly entry: Entry
    readonly isFifo: boolean
  }): string | undefined => {
    const receive = receives.get(entry.ReceiptHandle ?? '')
    if (receive === undefined) return 'ReceiptHandleIsInvalid'
    const now = nowMs()
    // On a standard queue an old handle is answered with success, whatever it does.
    if (isFifo && receive.endsAtMs < now) return 'ReceiptHandleIsInvalid'
    if (entry.VisibilityTimeout === undefined) return undefined
    if (now - receive.atMs + entry.VisibilityTimeout * 1000 > longestHoldMs) return 'InvalidParameterValue'
    receive.endsAtMs = now + entry.VisibilityTimeout * 1000
    return undefined
  }
  const faultsOf: Readonly<Record<string, typeof sendFault>> = {
    SendMessageBatch: sendFault,
    DeleteMessageBatch: handleFault,
    ChangeMessageVisibilityBatch: handleFault,
  }
  const remember = (body: JsonObject, { body: answer }: SqsAnswer): void => {
    const { VisibilityTimeout = 30 } = body as { readonly VisibilityTimeout?: number }
    const { Messages = [] } = answer as { readonly Messages?: readonly { readonly ReceiptHandle: string }[] }
    const now = nowMs()
    const endsAtMs = now + VisibilityTimeout * 1000
    const queueUrl = String(body['QueueUrl'])
    for (const { ReceiptHandle } of Messages)
      receives.set(ReceiptHandle, { atMs: now, queueUrl, endsAtMs, confirmedUntilMs: endsAtMs })
  }
  const confirm = ({ ReceiptHandle = '', VisibilityTimeout }: Entry): void => {
    const receive = receives.get(ReceiptHandle)
    if (receive !== undefined)
      receive.confirmedUntilMs = VisibilityTimeout === undefined ? 0 : receive.endsAtMs
  }
  return {
    skip(ms) {
      const before = hidden()
      skippedMs += ms
      return before
        .filter(([, { endsAtMs }]) => endsAtMs <= nowMs())
        .map(([ReceiptHandle, { queueUrl }]) => ({ QueueUrl: queueUrl, ReceiptHandle }))
    },
    leastHiddenMs: () => Math.min(...hidden().map(([, { confirmedUntilMs }]) => confirmedUntilMs)) - nowMs(),
    async apply({ action, body }, passOn) {
      const faultOf = faultsOf[action]
      if (faultOf === undefined) {
        const answer = await passOn(body)
        if (action === 'ReceiveMessage') remember(body, answer)
        return answer
      }
      const isFifo = String(body['QueueUrl']).endsWith('.fifo')
      const entries = (body['Entries'] ?? []) as readonly Entry[]
      const wrong = entries.flatMap((entry) => {
        const Code = faultOf({ entry, isFifo })
        return Code === undefined ? [] : [{ Id: entry.Id, Code, SenderFault: true, Message: Code }]
      })
      if (wrong.length === 0) {
        const answer = await passOn(body)
        entries.forEach(confirm)
        return answer
      }
      const refused = new Set(wrong.map(({ Id }) => Id))
      const sound = entries.filter(({ Id }) => !refused.has(Id))
      const answer =
        sound.length === 0 ? { status: 200, body: {} } : await passOn({ ...body, Entries: sound })
      sound.forEach(confirm)
      const { Failed = [] } = answer.body as { readonly Failed?: readonly object[] }
      return { ...answer, body: { ...answer.body, Failed: [...Failed, ...wrong] } }
    },
  }
}
