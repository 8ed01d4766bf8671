import type { FamilyMember, FamilyStore, StepOutline } from '@litebus/core/adapter'
import { isUuid } from '@litebus/core/internal'

const idsPerRead = 500

/** A child, with the step of the parent that has sent it. */
export interface Link {
  /** The workflow that has sent the child. */
  readonly parent: FamilyMember
  /** Its step that waits for the child. */
  readonly step: StepOutline
  /** The job that the step has sent. */
  readonly child: FamilyMember
}

/** Reads the parents and children in one store, each once. */
export class Family {
  /** The store from which it reads. */
  readonly store: FamilyStore
  readonly #members = new Map<string, FamilyMember | undefined>()

  constructor(store: FamilyStore) {
    this.store = store
  }

  /** The rows that exist. Those to which they have moved are loaded too. */
  async read(ids: readonly string[]): Promise<FamilyMember[]> {
    for (const some of portionsOf(new Set(ids.filter((id) => !this.#members.has(id))))) {
      for (const id of some) this.#members.set(id, undefined)
      const found = await this.store.read(some)
      for (const member of found) this.#members.set(member.id, member)
      await this.read(found.flatMap(({ movedTo }) => movedTo ?? []))
    }
    return ids.flatMap((id) => this.#members.get(id) ?? [])
  }

  /** A row that was read, and those to which it has moved. */
  rowsOf(id: string): FamilyMember[] {
    const ids = new Set([id])
    for (const one of ids) ids.add(this.#members.get(one)?.movedTo ?? one)
    return [...ids].flatMap((one) => this.#members.get(one) ?? [])
  }

  /** The children of some parents, each as its current row. */
  async below(parents: readonly FamilyMember[]): Promise<Link[]> {
    await this.read(parents.flatMap(({ steps }) => steps.flatMap(({ children = [] }) => children)))
    return parents.flatMap((parent) =>
      parent.steps.flatMap((step) =>
        (step.children ?? []).flatMap((id) =>
          this.rowsOf(id)
            .slice(-1)
            .map((child) => ({ parent, step, child })),
        ),
      ),
    )
  }

  /** The descendants to which the accepted links lead, level by level. */
  async descendants(
    roots: readonly FamilyMember[],
    accepts: (link: Link) => boolean,
  ): Promise<FamilyMember[]> {
    const found = new Set<FamilyMember>()
    for (let level = roots; level.length > 0;)
      level = (await this.below(level))
        .filter(accepts)
        .map(({ child }) => child)
        .filter((child) => found.size < found.add(child).size)
    return [...found]
  }

  /** The rows that list one of these ids as a child. */
  async parentsOf(ids: readonly string[]): Promise<FamilyMember[]> {
    const parents = new Set<string>()
    for (const some of portionsOf(new Set(ids)))
      for (const id of await this.store.parentsOf(some)) parents.add(id)
    return this.read([...parents])
  }

  /** The parents of some children, without those that a rerun has replaced. */
  async above(children: readonly FamilyMember[]): Promise<Link[]> {
    const byId = new Map(children.flatMap((child) => idsOf(child).map((id) => [id, child])))
    return (await this.parentsOf([...byId.keys()]))
      .filter(({ movedTo }) => movedTo === undefined)
      .flatMap((parent) =>
        parent.steps.flatMap((step) =>
          (step.children ?? []).flatMap((id) => byId.get(id) ?? []).map((child) => ({ parent, step, child })),
        ),
      )
  }
}

/** Splits a list into parts for one statement each. */
export function portionsOf<T>(items: Iterable<T>, size: number = idsPerRead): T[][] {
  return [...Map.groupBy(items, (_, index) => Math.floor(index / size)).values()]
}

/** The ids by which a parent can know a row. */
export function idsOf({ id, sourceId = '' }: FamilyMember): string[] {
  return [id, sourceId].filter(isUuid)
}

/** Whether a row is waiting or running. */
export function isQueued({ state }: FamilyMember): boolean {
  return state === 'due' || state === 'delayed' || state === 'leased'
}

/** Whether a row is a dead letter. */
export function isDead({ state }: FamilyMember): boolean {
  return state === 'failed' || state === 'setAside'
}

/** Whether the final cancellation of a parent reaches a child. */
export function endsWithParent({ child }: Link): boolean {
  return isQueued(child) || child.state === 'setAside'
}

/** Whether a row has the rules of a workflow, and not those of a resumable handler. */
export function isWorkflow({
  steps,
  isWorkflow: isRecorded,
}: Pick<FamilyMember, 'isWorkflow'> & {
  readonly steps: readonly Pick<StepOutline, 'kind' | 'writer'>[]
}): boolean {
  return isRecorded ?? steps.findLast(({ kind }) => kind !== 'correction')?.writer === 'workflow'
}
