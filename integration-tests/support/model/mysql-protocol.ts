/*
 * Follows one connection of the MySQL protocol, to tell when an answer is complete, and to put the connection on the
 * model's clock. A packet has three bytes for the length of its payload, and one for its number.
 */

/** The one expression from which the storage takes all its times, in microseconds since 1970. */
const serverTime = "TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6))"

const [okPacket, queryCommand, endPacket, errorPacket] = [0x00, 0x03, 0xfe, 0xff]
/** The flag in a result's status by which the server announces the result of a further statement. */
const moreResults = 0x08

interface Listener {
  /** The time that a statement gets, in microseconds. */
  readonly now: () => number
  readonly onError: (errno: number) => void
}

export function mysqlProtocol({ now, onError }: Listener) {
  let unread = Buffer.alloc(0)
  let isQuery = false
  /** A result set has two end packets: after its columns, and after its rows. */
  let endsLeft = 0

  function isLast(payload: Buffer): boolean {
    const [kind] = payload
    if (kind === errorPacket) {
      onError(payload.readUInt16LE(1))
      endsLeft = 0
      return true
    }
    if (!isQuery) return true
    if (endsLeft > 0) {
      if (kind !== endPacket || payload.length >= 9 || (endsLeft -= 1) > 0) return false
      return (payload.readUInt16LE(3) & moreResults) === 0
    }
    // The status follows the number of affected rows and the last id.
    if (kind === okPacket)
      return (payload.readUInt16LE(after(payload, after(payload, 1))) & moreResults) === 0
    endsLeft = 2
    return false
  }

  return {
    sending(bytes: Buffer): Buffer {
      isQuery = bytes[3] === 0 && bytes[4] === queryCommand
      // The padding keeps the length of the packet.
      const time = String(now()).padEnd(serverTime.length)
      return Buffer.from(bytes.toString('latin1').replaceAll(serverTime, time), 'latin1')
    },
    completesAnswer(bytes: Buffer): boolean {
      let isComplete = false
      unread = Buffer.concat([unread, bytes])
      while (unread.length >= 4 && unread.length >= 4 + unread.readUIntLE(0, 3)) {
        const end = 4 + unread.readUIntLE(0, 3)
        isComplete = isLast(unread.subarray(4, end))
        unread = unread.subarray(end)
      }
      return isComplete
    },
  }
}

/** The position after an integer of variable length. */
function after(payload: Buffer, position: number): number {
  return position + ({ 0xfc: 3, 0xfd: 4, 0xfe: 9 }[payload.readUInt8(position)] ?? 1)
}
