<script setup lang="ts">
import { usePeople } from '../people/store'
import { isRadio } from '../radios/number'
import { callerName } from '../radios/owners'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import { span, stamp } from '../ui/time'
import type { CallRecord } from '../wire/types'
import CallList from './CallList.vue'
import DialForm from './DialForm.vue'
import RollCall from './RollCall.vue'
import FileButton from '../duty/FileButton.vue'
import { isOutgoing, resultOf } from './direction'
import { emergencyNumber } from './emergency'
import { useCallLog } from './log'
import { useCallRecordings } from './recordings'
import { callerID, useCalls } from './store'

const calls = useCalls()
const record = useRecord()
const people = usePeople()
people.load().catch(() => undefined) // without the address book, the log shows only numbers
const session = useSession()
const { only, log, more, older } = useCallLog()
const recordings = useCallRecordings(() =>
  log.value.length ? { from: log.value.at(-1)!.start, to: Math.max(...log.value.map((c) => c.end)) } : undefined)
/** Somebody else has called an emergency number, so the caller is the one to call back. */
const isCallForHelp = (c: CallRecord) =>
  (!!c.from || !!c.outside) && !isOutgoing(c) && !!emergencyNumber(c.to_digits ?? '', session.site?.emergency)
/**
 * Anybody's call to an outside number (`to_digits`) is shown as outgoing too, unless it is a call for help.
 */
const shownAsOutgoing = (c: CallRecord) => isOutgoing(c) || (!!c.to_digits && !isCallForHelp(c))
const otherParty = (c: CallRecord) =>
  callerName(shownAsOutgoing(c) ? c.to_digits || record.nameOf(c.to) : c.from_name || record.nameOf(c.from))
function callBackTarget(c: CallRecord) {
  if (isRadio(c.to_digits)) return { digits: c.to_digits }
  if (shownAsOutgoing(c)) return { to: c.to }
  return c.from ? { to: c.from } : { digits: callerID(c.from_name) }
}
function canCallBack(c: CallRecord): boolean {
  if (c.to_digits && !isCallForHelp(c)) return isRadio(c.to_digits) // a telephone's number isn't redialled from the log
  return !!(c.from || callerID(c.from_name))
}
const callBack = (c: CallRecord) => attempt(() => calls.place({ ...callBackTarget(c), real: !c.exercise }))
</script>

<template>
  <div class="page two">
    <section class="panel col scroll">
      <h2>{{ $t('calls.dial') }}</h2>
      <DialForm full />
      <h2>{{ $t('calls.live') }}</h2>
      <CallList class="whole" />
      <RollCall />
    </section>
    <section class="panel col">
      <div class="row">
        <h2 class="grow">{{ $t('calls.log') }}</h2>
        <button class="small" :class="{ on: only === 'all' }" @click="only = 'all'">{{ $t('ui.all') }}</button>
        <button class="small" :class="{ on: only === 'missed' }" @click="only = 'missed'">{{ $t('calls.result.missed') }}</button>
      </div>
      <div class="scroll">
        <table>
          <thead>
            <tr>
              <th>{{ $t('ui.time') }}</th><th>{{ $t('calls.party') }}</th><th>{{ $t('calls.at') }}</th>
              <th>{{ $t('calls.outcome') }}</th><th>{{ $t('calls.length') }}</th><th></th>
            </tr>
          </thead>
          <tbody>
            <tr v-for="c in log" :key="c.id">
              <td>{{ stamp(c.start) }}</td>
              <td>
                {{ shownAsOutgoing(c) ? '↗' : '↙' }} {{ otherParty(c) }}
                <b v-if="c.to_digits && shownAsOutgoing(c)">{{ people.byMobile.get(c.to_digits)?.name }}</b>
                <span v-if="c.outside" class="chip warn">{{ $t('calls.unverified') }}</span>
                <b v-if="isCallForHelp(c)" class="chip bad">{{ c.to_digits }}</b>
              </td>
              <td>
                {{ record.nameOf(c.position ?? c.to) }}
                <span class="dim">{{ record.personAt(c.by, c.start) || (shownAsOutgoing(c) ? c.from_name : '') }}</span>
              </td>
              <td :class="{ bad: c.result === 'missed' && !c.returned && !isOutgoing(c) }">
                {{ resultOf(c) }}<span v-if="c.returned && !isOutgoing(c)" class="good"> · {{ $t('calls.returned') }}</span>
                <span v-if="c.exercise" class="chip">{{ $t('exercise.mark', { name: c.exercise }) }}</span>
              </td>
              <td>{{ c.answered ? span(c.end - c.answered) : $t('calls.waited', { t: span(c.end - c.start) }) }}</td>
              <td>
                <button
                  v-for="r in recordings.of(`call:${c.id}`)" :key="r.source" class="small recorded"
                  :data-testid="`call-${c.id}-recording`" @click="recordings.play(r, { from: c.start, to: c.end })"
                >
                  {{ $t('calls.recorded_video') }}
                </button>
                <button v-if="canCallBack(c)" class="small" @click="callBack(c)">
                  {{ shownAsOutgoing(c) ? $t('calls.again') : $t('calls.back') }}
                </button> <FileButton :thing="{ kind: 'call', key: c.id }" :title="otherParty(c)" />
              </td>
            </tr>
          </tbody>
        </table>
        <p v-if="!log.length" class="empty">{{ $t('calls.log_none') }}</p>
        <button v-if="more" data-testid="calls-older" @click="attempt(older)">{{ $t('journal.older') }}</button>
      </div>
    </section>
  </div>
</template>

<style scoped>
.two { display: grid; grid-template-columns: minmax(24rem, 2fr) 3fr; grid-template-rows: minmax(0, 1fr); } .two > section { min-height: 0; }
/* Waiting calls are always shown whole, however little room there is; the roll-call comes below them. */
.whole { flex: none; overflow: visible; }
.recorded { margin-right: var(--space-1); }
</style>
