import { requestNames } from '@litebus/core/internal'
import type { Path, StoredError } from './error-format.ts'
import { isObject, peek } from './error-members.ts'

type Notes = Required<Pick<NonNullable<StoredError['$copy']>, 'omitted' | 'objects' | 'lists' | 'errors'>>

/** The omitted members of the object at `path`, with their values. Without them, that object is a further error. */
interface Entry {
  readonly path: Path
  readonly members?: readonly (readonly [name: string, value: unknown])[]
}

/** Loggers read these from any object, so a shell never omits them. */
const loggedNames = ['toJSON', 'message', 'stack']

/** Collects the places in one error that its `$copy` describes. */
export class Places {
  readonly #entries: Entry[] = []

  get size(): number {
    return this.#entries.length
  }

  /** Forgets what was added since there were `size` entries. */
  cutTo(size: number): void {
    this.#entries.length = size
  }

  omit(path: Path, members: NonNullable<Entry['members']>): void {
    if (members.length > 0) this.#entries.push({ path, members })
  }

  /** Omits the `names` of an object that are not `kept`. */
  omitOthers(path: Path, holder: object, names: readonly string[], kept: readonly string[]): void {
    const skipped = new Set([...kept, ...loggedNames])
    // The getters of an unknown class can have effects, so only those that lead to a request are called.
    const valueOf = (name: string): unknown =>
      requestNames.includes(name) ? peek(holder, name) : Reflect.getOwnPropertyDescriptor(holder, name)?.value
    const others = names.filter((name) => !skipped.has(name) && !(name in Object.prototype))
    this.omit(
      path,
      others.map((name) => [name, valueOf(name)]),
    )
  }

  addError(path: Path): void {
    this.#entries.push({ path })
  }

  toJSON(): Notes {
    const pathsOf = (isKind: (value: unknown) => boolean): Path[] =>
      this.#entries.flatMap(({ path, members = [] }) =>
        members.filter(([, value]) => isKind(value)).map(([name]) => [...path, name]),
      )
    return {
      omitted: this.#entries.flatMap(({ path, members }) =>
        members ? [[path, members.map(([name]) => name)] as const] : [],
      ),
      objects: pathsOf((value) => isObject(value) && !Array.isArray(value)),
      lists: pathsOf(Array.isArray),
      errors: this.#entries.filter(({ members }) => members === undefined).map(({ path }) => path),
    }
  }
}
