/* The connections to a database. The model sees which of them await an answer, and can delay or cut those of a process. */
import { Socket } from 'node:net'
import type { Clock } from '@litebus/core'
import { seededRandom } from '../random/seeded-random.ts'

/** What Node passes to `_write` with a buffer. */
const encoding = 'buffer' as BufferEncoding
const readyForQuery = Buffer.from('Z\0\0\0\x05')
const claimedId = /"rows" : \[\["\d+", "1", null, "(.{36})"/u

/** How a process reaches its database. */
export interface Link {
  /** One write in four is delayed by up to this time. */
  readonly jitterMs: number
  readonly crashed: AbortSignal
  /** Set to lose the next answer with a claimed row. It gets the id of that row. */
  onLostClaim?: ((messageId: string) => void) | undefined
}

/** What the wire has to know about the bytes of one connection. */
interface Protocol {
  /** Returns what the server gets in place of these bytes. */
  sending(bytes: Buffer): Buffer
  /** Reads the next bytes of the server, and returns whether they complete its answer. */
  completesAnswer(bytes: Buffer): boolean
}

const postgresProtocol: Protocol = {
  sending: (bytes) => bytes,
  completesAnswer: (bytes) => bytes.includes(readyForQuery),
}

export class Wire {
  /** The number of writes that are being delayed. */
  delayed = 0
  readonly #clock: Clock
  readonly #random = seededRandom(1)
  readonly #busy = new Set<Socket>()
  #held: Promise<unknown> | undefined
  #onIdle: (() => void) | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** The number of connections that await an answer. */
  get busy(): number {
    return this.#busy.size
  }

  /** Resolves with the last outstanding answer, or after this much real time. */
  async answered(limitMs: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<undefined>()
    this.#onIdle = resolve.bind(undefined, undefined)
    const timer = setTimeout(this.#onIdle, limitMs)
    await promise
    clearTimeout(timer)
  }

  /** Sends nothing until the work is done. */
  async holdDuring(work: Promise<unknown>): Promise<void> {
    this.#held = Promise.allSettled([work]).then(() => (this.#held = undefined))
    await work
  }

  /** A socket for the `stream` option of a driver. */
  socket(link?: Link, protocol: Protocol = postgresProtocol): Socket {
    const socket = new Socket()
    const write = socket._write.bind(socket)
    const cut = (): void => void socket.destroy()
    const rest = (): void => {
      this.#busy.delete(socket)
      if (this.busy === 0) this.#onIdle?.()
    }
    const send = (bytes: Buffer, done: (error?: Error | null) => void): void => {
      if (link?.crashed.aborted) cut()
      if (!socket.destroyed) this.#busy.add(socket)
      if (this.#held) void this.#held.then(send.bind(undefined, bytes, done))
      else write(protocol.sending(bytes), encoding, done)
    }
    socket._write = (bytes: Buffer, _, done) => {
      if (link?.jitterMs && this.#random() < 0.25) {
        rest()
        this.delayed += 1
        this.#clock.schedule(this.#random() * link.jitterMs, () => {
          this.delayed -= 1
          send(bytes, done)
        })
      } else send(bytes, done)
    }
    socket._writev = (chunks, done) => {
      socket._write(Buffer.concat(chunks.map(({ chunk }) => chunk as Buffer)), encoding, done)
    }
    const push = socket.push.bind(socket)
    let isLosing = false
    socket.push = (bytes: Buffer | null) => {
      const id = link?.onLostClaim && claimedId.exec(String(bytes))?.[1]
      if (id) {
        link.onLostClaim?.(id)
        link.onLostClaim = undefined
        isLosing = true
      }
      if (!isLosing) return push(bytes)
      if (bytes?.includes(readyForQuery) !== false) cut()
      return true
    }
    this.#busy.add(socket)
    link?.crashed.addEventListener('abort', cut)
    return socket.on('close', rest).on('data', (bytes: Buffer) => {
      if (protocol.completesAnswer(bytes)) rest()
    })
  }
}
