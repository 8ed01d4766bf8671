import { UsageError } from '../usage-error.ts'

/** Whether a value is a JSON object. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** A value in a document. The typed getters throw an error that names its place. */
export class DocumentNode {
  readonly value: unknown
  readonly #root: unknown
  readonly #pointer: string

  constructor(value: unknown, root: unknown = value, pointer = '#') {
    this.value = value
    this.#root = root
    this.#pointer = pointer
  }

  at(key: string): DocumentNode {
    const parent = Object(this.value) as Record<string, unknown>
    return new DocumentNode(
      Object.hasOwn(parent, key) ? parent[key] : undefined,
      this.#root,
      `${this.#pointer}/${key}`,
    )
  }

  optional(key: string): DocumentNode | undefined {
    const child = this.at(key)
    return child.value === undefined ? undefined : child
  }

  /** Follows its `$ref`, if it has one. Other files and URLs are never opened. */
  target(): DocumentNode {
    const reference = this.optional('$ref')
    if (reference === undefined) return this
    const [start, ...keys] = reference.text().split('/')
    const target = keys.reduce((node, key) => node.at(unescaped(key)), new DocumentNode(this.#root))
    return start === '#' && target.value !== undefined
      ? target
      : reference.refuse('a reference to a part of this file')
  }

  entries(): (readonly [string, DocumentNode])[] {
    return isObject(this.value)
      ? Object.keys(this.value)
          .sort()
          .map((key) => [key, this.at(key)])
      : this.refuse('an object')
  }

  items(): DocumentNode[] {
    return Array.isArray(this.value)
      ? this.value.map((_, index) => this.at(String(index)))
      : this.refuse('a list')
  }

  text(): string {
    return typeof this.value === 'string' ? this.value : this.refuse('text')
  }

  texts(): string[] {
    return this.items().map((item) => item.text())
  }

  integer(): number {
    return Number.isSafeInteger(this.value) && Number(this.value) >= 0
      ? Number(this.value)
      : this.refuse('a whole number')
  }

  oneOf<const T>(choices: readonly T[]): T {
    return choices.find((choice) => choice === this.value) ?? this.refuse(choices.join(' or '))
  }

  refuse(expected: string, found: string = this.value === undefined ? 'nothing' : 'another value'): never {
    throw new UsageError(`expected ${expected} at ${this.#pointer.slice(0, 200)}, found ${found}`)
  }
}

function unescaped(key: string): string {
  const decoded = key.replaceAll(/(?:%[\da-f]{2})+/giu, (bytes) =>
    Buffer.from(bytes.replaceAll('%', ''), 'hex').toString(),
  )
  return decoded.replaceAll('~1', '/').replaceAll('~0', '~')
}
