import { describeServerVersion } from '../../../support/storages/describe-server-version.ts'

describeServerVersion('MariaDB 10.11')
