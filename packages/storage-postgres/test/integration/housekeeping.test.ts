import { expect, it } from '@jest/globals'
import { sdkTelemetry } from '../../../../integration-tests/support/telemetry/sdk-recorder.ts'
import { postgresStorage } from '../../src/index.ts'
import { databaseUrl, freshSchema } from '../postgres-fixture.ts'

it('counts a run of retention that fails, with the telemetry of its processors where it has none', async () => {
  for (const [axis, isGiven] of [
    ['outbox', true],
    ['inbox', false],
  ] as const) {
    await using own = sdkTelemetry()
    await using ofProcessor = sdkTelemetry()
    await using storage = postgresStorage({
      connection: databaseUrl(),
      // Without its tables.
      schema: freshSchema(),
      listen: false,
      ...(isGiven ? { telemetry: own.telemetry } : {}),
    })
    const counted = () =>
      Promise.all([own, ofProcessor].map((sdk) => sdk.valueOf(`litebus.${axis}.cleanup.errors`)))
    // As a processor does when it is made.
    storage[axis].recordedBy(ofProcessor.telemetry)
    expect(await counted()).toEqual([undefined, undefined])
    await expect(storage[axis].runRetention()).rejects.toThrow()
    expect(await counted()).toEqual(isGiven ? [1, undefined] : [undefined, 1])
  }
})
