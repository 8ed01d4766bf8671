/* The clients of MySQL write values into the text of a statement. A local server refuses each insert. */
import { describe, expect, it } from '@jest/globals'
import { createConnection } from 'mysql2/promise'
import { leaksOf, expectAnswerAsPlain } from '../../support/caught-error.ts'
import { errorOf, host, LocalServers } from '../../support/local-servers.ts'
import { insertWithKnex } from '../../support/sql-clients.ts'

const secret = ['TOP', 'SECRET'].join('')

function packet(sequence: number, ...parts: (string | number[])[]): Buffer {
  const payload = Buffer.concat(parts.map((part) => Buffer.from(part as string)))
  return Buffer.concat([Buffer.from([payload.length, 0, 0, sequence]), payload])
}

/** The greeting of protocol 4.1, without a password. */
const greeting = packet(
  0,
  [10],
  '8.4.0\0',
  [1, 0, 0, 0],
  '12345678\0',
  [0, 0x82, 45, 2, 0, 0, 0, 0],
  Array<number>(10).fill(0),
  '123456789012\0',
)
const quit = 1

function serve(on: LocalServers): Promise<number> {
  return on.tcp((socket) => {
    socket.write(greeting)
    socket.on('data', (sent: Buffer) => {
      const sequence = sent.readUInt8(3) + 1
      if (sent.length === 5 && sent[4] === quit) socket.end()
      else if (sent.includes('insert'))
        socket.write(packet(sequence, [0xff, 0x26, 0x04], "#23000Duplicate entry 'ann' for key 'PRIMARY'"))
      else socket.write(packet(sequence, [0, 0, 0, 2, 0, 0, 0]))
    })
  })
}

async function insertWithMysql2(url: string, email: string, token: string): Promise<void> {
  await using connection = await createConnection(url)
  await connection.query('insert into accounts values (?, ?)', [email, token])
}

describe.each([
  ['mysql2', insertWithMysql2],
  ['Knex', insertWithKnex],
])('%s', (_, insert) => {
  async function failure(): Promise<unknown> {
    await using servers = new LocalServers()
    const url = `mysql://shop@${host}:${String(await serve(servers))}/shop`
    return await errorOf(() => insert(url, 'ann', `it's ${secret}`))
  }

  it('leaves no parameter, in a step or in a dead letter', async () => {
    const error = await failure()
    expect(await leaksOf(error, secret)).toEqual([])
  })

  it('lets a catch decide as on the original', async () => {
    await expectAnswerAsPlain(await failure(), (error) => [
      error.code,
      error.sqlMessage,
      error.message.endsWith("for key 'PRIMARY'"),
      error.sql.includes('accounts'),
    ])
  })
})
