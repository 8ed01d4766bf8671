/** The position of a value in a {@link LinkedList}. */
export interface ListEntry {
  /** Removes the value; returns false if it was already removed. */
  remove(): boolean
}

/**
 * Values in the order in which they were added, each removable in constant time. For values that come and go thousands of
 * times a second: the replaced hash tables of a long-lived `Set` keep removed values alive until a full garbage collection.
 */
export interface LinkedList<T> {
  /** Number of values. */
  readonly size: number
  /** The oldest value. */
  readonly first: T | undefined
  /** Appends a value. */
  add(value: T): ListEntry
  /** A snapshot, oldest first. */
  values(): T[]
  /** Removes all values. */
  clear(): void
}

/** An empty list. */
export function createLinkedList<T>(): LinkedList<T> {
  return new List()
}

class List<T> implements LinkedList<T> {
  size = 0
  head: Node<T> | undefined
  tail: Node<T> | undefined

  get first(): T | undefined {
    return this.head?.value
  }

  add(value: T): ListEntry {
    const node = new Node(this, value)
    if (this.tail === undefined) this.head = node
    else this.tail.next = node
    this.tail = node
    this.size += 1
    return node
  }

  values(): T[] {
    const values: T[] = []
    for (let node = this.head; node !== undefined; node = node.next) values.push(node.value)
    return values
  }

  clear(): void {
    while (this.head !== undefined) this.head.remove()
  }
}

class Node<T> implements ListEntry {
  readonly value: T
  list: List<T> | undefined
  previous: Node<T> | undefined
  next: Node<T> | undefined

  constructor(list: List<T>, value: T) {
    this.value = value
    this.list = list
    this.previous = list.tail
  }

  remove(): boolean {
    const { list, previous, next } = this
    if (list === undefined) return false
    if (previous === undefined) list.head = next
    else previous.next = next
    if (next === undefined) list.tail = previous
    else next.previous = previous
    list.size -= 1
    // A removed node in the old generation would otherwise keep all its successors alive.
    this.list = this.previous = this.next = undefined
    return true
  }
}
