const guard = `
export class AdminGuard {
  canActivate(context: import('@nestjs/common').ExecutionContext) {
    const request = context.switchToHttp().getRequest()
    request.user = { name: request.headers['x-user'] }
    return request.user.name === 'admin'
  }
}`

/** Publishes and handles orders. Its handler is in the root module, which Nest would destroy first. */
const shop = `
import { Transactional } from '@nestjs-cls/transactional'
import { setTimeout } from 'node:timers/promises'
import { LiteBusService, OnMessage, type MessageContext } from '@litebus/nestjs'
import { Controller, Inject, Injectable, Module, Post } from '@nestjs/common'
import { HttpAdapterHost, NestFactory, REQUEST } from '@nestjs/core'
import { orderPlaced, type Order } from './contracts.js'
import { DatabaseModule, Records } from './database.js'
import { OperationsModule } from './operations.js'
import { OrdersModule } from './orders.js'

class Printer {
  isOpen = false
  async onApplicationBootstrap() { await setTimeout(200); this.isOpen = true }
  onModuleDestroy() { this.isOpen = false }
  async print() {
    await setTimeout(50)
    console.log(this.isOpen ? 'printed' : 'printer is closed')
  }
}

@Injectable()
class Invoices {
  constructor(readonly records: Records, readonly printer: Printer, @Inject(REQUEST) readonly context: MessageContext) {}

  @OnMessage(orderPlaced, { transactional: true })
  async issue({ id }: Order) {
    await this.records.addInvoice(id, this.context.tenantId ?? null)
    await this.printer.print()
    if (id === 'first' && this.context.attempt === 1) throw new Error('out of paper')
  }
}

@Controller()
class SlowController {
  constructor(readonly bus: LiteBusService, readonly http: HttpAdapterHost) {}

  @Transactional()
  async onModuleInit() { await this.bus.publish(orderPlaced, { id: 'first', total: 1 }, { messageId: '018f0000-0000-7000-8000-000000000001' }) }

  @Post('slow/order')
  @Transactional()
  async place() {
    console.log('slow request')
    while (this.http.httpAdapter.getHttpServer().listening) await setTimeout(20)
    await this.bus.publish(orderPlaced, { id: 'last', total: 1 })
  }
}

@Module({ imports: [OrdersModule, DatabaseModule, OperationsModule], providers: [Printer, Invoices], controllers: [SlowController] })
class Shop {}

void NestFactory.create(Shop).then(async (app) => {
  await app.enableShutdownHooks().listen(0, '127.0.0.1')
  console.log('listening on ' + (await app.getUrl()))
})`

const wrong = `
import { LiteBusModule } from '@litebus/nestjs'
import { postgresStorage } from '@litebus/storage-postgres'
import { Module } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { TransactionHost } from '@nestjs-cls/transactional'
import { Invoices } from './billing.js'
import { createStorage, DatabaseModule } from './database.js'

const bus = process.argv[2] === 'host'
  ? LiteBusModule.forRoot({ storage: createStorage(), transactionHost: false })
  : LiteBusModule.forRootAsync({
      inject: [TransactionHost],
      useFactory: (transactionHost) => ({ storage: postgresStorage({ connection: process.env.DATABASE_URL }), transactionHost }),
    })

@Module({ imports: [DatabaseModule, bus], providers: [Invoices] })
class Wrong {}

void NestFactory.createApplicationContext(Wrong).then((app) => app.close())`

/** The build fails if one of these mistakes compiles. */
const types = `
import type { BatchItem } from '@litebus/core'
import { OnBatch, OnMessage, OnSchedule } from '@litebus/nestjs'
import { orderPlaced, type Order } from './contracts.js'

export class Handlers {
  @OnMessage(orderPlaced) none() {}
  @OnMessage(orderPlaced) fewer(order: { id: string }) {}
  @OnBatch(orderPlaced) batch(items: BatchItem<Order, Date>[]) {}
  // @ts-expect-error
  @OnMessage(orderPlaced) other(order: { id: number }) {}
  // @ts-expect-error
  @OnMessage(orderPlaced) more(order: Order & { coupon: string }) {}
  // @ts-expect-error
  @OnMessage(orderPlaced) async returns(order: Order) { return order }
  // @ts-expect-error
  @OnBatch(orderPlaced) otherBatch(items: BatchItem<string>[]) {}
  // @ts-expect-error
  @OnSchedule(orderPlaced, { cron: '* * * * *', missed: 'once', message: () => ({}) }) tick() {}
}`

/** Files that are compiled beside those of the guide. */
export const programs = Object.entries({ 'admin.guard': guard, shop, wrong, types }).map(([name, code]) => ({
  name,
  code,
}))
