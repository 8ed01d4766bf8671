import { expect, it } from '@jest/globals'
import { kafkaTransport } from '@litebus/transport-kafka'
import {
  brokersOf,
  createKafkaTopic,
  kafkaClient,
  withKafkaAdmin,
} from '../../../../integration-tests/support/services/kafka/kafka-client.ts'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { openDatabase } from '../arrange.ts'
import { litebus } from '../run-litebus.ts'
import { withModule } from '../transport-module.ts'

/** Makes a topic with so many dead letters, and the one that they are from. */
async function parkRecords(
  topics: { readonly prefix: string; readonly url: string },
  count: number,
  bytes = 1,
) {
  const [orders, dead] = [`${topics.prefix}orders`, `${topics.prefix}dead`]
  const client = kafkaClient(topics.url)
  const admin = client.admin()
  await admin.connect()
  await createKafkaTopic(admin, { topic: orders })
  await createKafkaTopic(admin, { topic: dead, numPartitions: 1 })
  await admin.disconnect()
  const producer = client.producer()
  await producer.connect()
  const headers = { 'x-original-topic': orders }
  await producer.send({
    topic: dead,
    messages: Array.from({ length: count }, (_, n) => ({ value: String(n).padEnd(bytes), headers })),
  })
  await producer.disconnect()
  return { dead }
}

await describeWithServices('litebus on a Kafka without users', ['kafka'], ({ kafka }) => {
  it('goes by the user of the database, and says so', async () => {
    await using topics = await kafka.createTopics()
    await using database = await openDatabase()
    const { dead } = await parkRecords(topics, 2)

    const place = `kafka:${dead}`
    const redriveAs = (application: string) =>
      litebus([
        ...[...database.options, 'dead-letters', '--kafka', brokersOf(topics.url).join(), '--queue', dead],
        ...['--application', application, 'redrive', '--all', '--place', place, '--approver', 'ann'],
        ...['--reason', 'mended', '--confirm', '2', '--watch', '0'],
      ])
    const { username } = new URL(database.url)
    expect(await redriveAs(username)).toMatchObject({
      code: 2,
      err: expect.stringContaining(`expected another user than the application for ${place}`) as unknown,
    })
    expect(await redriveAs('orders')).toMatchObject({
      code: 0,
      out: expect.stringMatching(/\s2 +2 +0 +0 +0/) as unknown,
      err: expect.stringContaining(`${place} has no broker user: the database user`) as unknown,
    })
    // The log still has them, and the audit knows that they are gone.
    expect(await redriveAs('orders')).toMatchObject({ code: 0, out: 'Nothing would move.' })
  })

  it.each([{}, { groupId: 'of-the-application' }])(
    'redrives through a module with %j as through --kafka',
    async (group) => {
      await using topics = await kafka.createTopics()
      await using database = await openDatabase()
      const { dead } = await parkRecords(topics, 3)
      const brokers = brokersOf(topics.url).join()
      const command = [...database.options, 'dead-letters', '--queue', dead]
      const moved = await withModule(kafkaTransport({ brokers, ...group }), [
        ...[...command, '--application', 'orders', 'redrive', '--all', '--offsets', '0:1-2'],
        ...['--approver', 'ann', '--reason', 'mended', '--confirm', '2', '--watch', '0'],
      ])
      expect(moved).toMatchObject({ code: 0 })
      const { groups } = await withKafkaAdmin(topics.url, (admin) => admin.listGroups())
      expect(groups.map(({ groupId }) => groupId)).not.toContain('of-the-application')
      const { out } = await litebus(['--json', ...command, '--kafka', brokers, 'list'])
      expect(JSON.parse(out)).toMatchObject([{ offset: 0 }])
    },
  )

  it('reads a topic and its total without a database, which only a change needs', async () => {
    await using topics = await kafka.createTopics()
    const { dead } = await parkRecords(topics, 5)
    const command = ['dead-letters', '--kafka', brokersOf(topics.url).join(), '--queue', dead]
    const { code, err } = await litebus([...command, 'groups', '--limit', '2'])
    expect([code, err]).toEqual([0, expect.stringContaining('the broker reports 5')])
    expect((await litebus([...command, 'purge', '--all'])).err).toContain('expected a database for the audit')
  })

  it('redrives a letter that is larger than its transport takes by default', async () => {
    await using topics = await kafka.createTopics()
    await using database = await openDatabase()
    const { dead } = await parkRecords(topics, 1, 1_045_000)
    const command = [
      ...[...database.options, 'dead-letters', '--kafka', brokersOf(topics.url).join(), '--queue', dead],
      ...['--application', 'orders', 'redrive', '--all', '--approver', 'ann', '--reason', 'mended'],
      ...['--confirm', '1', '--watch', '0'],
    ]
    const { code, out } = await litebus(command)
    expect([code, out]).toEqual([3, expect.stringContaining('MESSAGE_TOO_LARGE 1')])
    expect(await litebus([...command, '--max-message-bytes', '1048000'])).toMatchObject({ code: 0 })
  })

  it('takes a range of offsets, and leaves the letters before and behind it', async () => {
    await using topics = await kafka.createTopics()
    await using database = await openDatabase()
    const { dead } = await parkRecords(topics, 5)
    const command = [
      ...database.options,
      'dead-letters',
      '--kafka',
      brokersOf(topics.url).join(),
      '--queue',
      dead,
    ]
    const moved = await litebus([
      ...[...command, '--application', 'orders', 'redrive', '--all', '--offsets', '0:2-3', '--limit', '5'],
      ...['--approver', 'ann', '--reason', 'mended', '--confirm', '2', '--watch', '0'],
    ])
    expect(moved).toMatchObject({ code: 0 })
    const { out } = await litebus(['--json', ...command, 'list'])
    expect(JSON.parse(out)).toMatchObject([{ offset: 0 }, { offset: 1 }, { offset: 4 }])
  })
})
