import type { Message } from '@aws-sdk/client-sqs'
import type { BatchAnswer } from '../../src/batch-answer.ts'
import type { HeldEntry, SqsCalls } from '../../src/calls.ts'

interface Stored {
  readonly id: string
  readonly group: string
  receives: number
  handle: string | undefined
}

/** A FIFO queue as documented; no emulator implements all of it. */
export interface FakeFifoQueue extends SqsCalls {
  /** Puts messages in, as `group/id`. */
  put(...names: readonly string[]): void
  /** What is in it. */
  readonly left: readonly string[]
  /** Handles that were given back, and for how long they are hidden, in order. */
  readonly hidden: readonly { readonly id: string; readonly seconds: number }[]
  /** Answers each request for an entry; true makes it fail. @defaultValue none fails */
  fails: (action: 'remove' | 'hide', id: string) => boolean
}

/**
 * A receive returns as many messages of a group as fit, in order. While one is held, no message of its group is
 * delivered, not even a requeued one. The next receive moves away a message that was received `maxReceiveCount` times.
 */
export function fakeFifoQueue(maxReceiveCount?: number): FakeFifoQueue {
  let messages: Stored[] = []
  const hidden: { id: string; seconds: number }[] = []
  const wakers = new Set<() => void>()
  let handles = 0

  const wake = (): void => {
    for (const waker of wakers) waker()
  }
  const take = (count: number): Message[] => {
    messages = messages.filter(({ handle, receives }) => handle !== undefined || receives !== maxReceiveCount)
    const held = new Set(messages.filter(({ handle }) => handle !== undefined).map(({ group }) => group))
    return messages
      .filter(({ group }) => !held.has(group))
      .slice(0, count)
      .map((message) => {
        handles += 1
        message.handle = String(handles)
        message.receives += 1
        return {
          MessageId: message.id,
          Body: message.id,
          ReceiptHandle: message.handle,
          Attributes: { MessageGroupId: message.group, ApproximateReceiveCount: String(message.receives) },
        }
      })
  }
  const answer = (
    action: 'remove' | 'hide',
    entries: readonly HeldEntry[],
    act: (message: Stored, entry: HeldEntry) => void,
  ): Promise<BatchAnswer> => {
    const answers = entries.map((entry, index) => {
      const message = messages.find(({ handle }) => handle === entry.receiptHandle)
      const failed = message === undefined || queue.fails(action, message.id)
      if (!failed) act(message, entry)
      // A refused handle is invalid, so the message is visible to other consumers.
      else if (message !== undefined) message.handle = undefined
      return { Id: String(index), failed }
    })
    wake()
    return Promise.resolve({
      Successful: answers.filter(({ failed }) => !failed),
      Failed: answers
        .filter(({ failed }) => failed)
        .map(({ Id }) => ({ Id, Code: 'ReceiptHandleIsInvalid', SenderFault: true })),
    })
  }
  const queue: FakeFifoQueue = {
    hidden,
    fails: () => false,
    put(...names) {
      for (const name of names)
        messages.push({ id: name, group: name.split('/')[0] ?? '', receives: 0, handle: undefined })
      wake()
    },
    get left() {
      return messages.map(({ id }) => id)
    },
    sns: {} as SqsCalls['sns'],
    address: () => Promise.resolve(''),
    createQueue: () => Promise.reject(new Error('this fake has one queue')),
    deleteQueue: () => Promise.resolve(),
    urlOf: (name) => Promise.resolve(`http://fake/${name}`),
    attributesOf: () => Promise.resolve({ RedrivePolicy: JSON.stringify({ maxReceiveCount }) }),
    send: () => Promise.reject(new Error('nothing is published here')),
    receive: (_, { count, signal }) =>
      new Promise((resolve, reject) => {
        const look = (): void => {
          const taken = take(count)
          if (taken.length === 0) return
          wakers.delete(look)
          resolve(taken)
        }
        wakers.add(look)
        signal.addEventListener('abort', () => {
          wakers.delete(look)
          reject(new Error('given up'))
        })
        look()
      }),
    remove: (_, entries) =>
      answer('remove', entries, (message) => {
        messages.splice(messages.indexOf(message), 1)
      }),
    hide: (_, entries) =>
      answer('hide', entries, (message, { hiddenS = 0 }) => {
        hidden.push({ id: message.id, seconds: hiddenS })
        // Delays end at once here: what matters is the order.
        message.handle = undefined
      }),
    close: () => undefined,
  }
  return queue
}
