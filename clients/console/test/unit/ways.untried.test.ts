import { expect, it } from 'vitest'
import { verdict } from '../../src/warnings/ways'
import type { GatewayState } from '../../src/wire/types'

it('tells an outlet that has sent nothing from a broken one', () => {
  const gateways = (up: boolean) => [{ kind: 'warning_sender', up: true }, { kind: 'sms_gateway', up }] as GatewayState[]
  expect([true, false].map((up) => verdict(gateways(up), false).id)).toEqual(['outlet_untried', 'outlet_down'])
})
