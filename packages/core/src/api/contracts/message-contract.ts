import type { StandardSchemaV1 } from '@standard-schema/spec'

/** Upcasts a payload from the version it is registered under to the next one; a returned promise is awaited. */
export type Upcaster = (payload: unknown) => unknown

/** Turns messages into bytes and back. @defaultValue JSON in UTF-8 */
export interface PayloadSerializer {
  /** MIME type on the wire. */
  readonly contentType: string
  /** Serializes a message. */
  serialize(message: unknown): Uint8Array
  /** Deserializes bytes, synchronously or not; throws if they are malformed. */
  deserialize(body: Uint8Array): unknown
  /** Deserializes a body that is already decoded as UTF-8. If absent, the text is encoded to bytes again. */
  deserializeText?(text: string): unknown
}

/** A kind of message under a stable name and a positive version. */
export interface MessageContract<T> {
  /** Stable name, 1 to 200 printable ASCII characters without spaces. */
  readonly name: string
  /** Positive integer. */
  readonly version: number
  /** For an event: the stream on which it is published. Events of one stream and ordering key keep their order. */
  readonly stream?: string
  /**
   * For an event that has moved to another stream: the name of its previous stream. Subscribers receive from both
   * streams.
   */
  readonly movedFrom?: string
  /** For a command: the service that handles it. */
  readonly receiver?: string
  /** Standard Schema of the message: checked before a write and before a handler. */
  readonly schema?: StandardSchemaV1<unknown, T>
  /** Upcasters, keyed by the version that they convert from. */
  readonly upcast?: Readonly<Record<number, Upcaster>>
  /** Serializer of this contract. @defaultValue JSON in UTF-8 */
  readonly serializer?: PayloadSerializer
  /**
   * With `encryption`: the message crosses the broker unencrypted, and is encrypted only in the database.
   * @defaultValue false
   */
  readonly clearOnBroker?: boolean
  /** Set by `defineJob`: the Standard Schema of the handler's result, or `true`. */
  readonly result?: StandardSchemaV1 | true
  /**
   * For a job: upcasters of stored results, keyed by the version that they convert from. A result whose version has no
   * upcaster is read unchanged.
   */
  readonly upcastResult?: Readonly<Record<number, Upcaster>>
}

/** A contract that also knows the input type of its schema. Senders pass the input; handlers receive the output. */
export interface ContractWithInput<T, TInput> extends MessageContract<T> {
  /** Carries the input type; never set at run time. */
  readonly '~input'?: { readonly type: TInput }
}

/** A type whose arrays and fields may be read-only at any depth, as `as const` makes them. */
export type ReadonlyDeep<T> = T extends string | number | boolean | bigint | ((...values: never[]) => unknown)
  ? T
  : { readonly [Key in keyof T]: ReadonlyDeep<T[Key]> }

/** The payload of a write. It takes no part in type inference, so that a wrong payload cannot widen the contract. */
export type Payload<T> = NoInfer<T> | NoInfer<ReadonlyDeep<T>>

/**
 * The payload type of a contract, or of any member of a union of contracts. For an untyped contract it is `any`, so
 * that a decorator can pass its message on to a function that takes a {@link Payload}.
 */
export type PayloadOf<TContract> =
  TContract extends ContractWithInput<infer T, infer TInput>
    ? '~input' extends keyof TContract
      ? Payload<TInput>
      : unknown extends T
        ? any // eslint-disable-line @typescript-eslint/no-explicit-any
        : Payload<T>
    : never
