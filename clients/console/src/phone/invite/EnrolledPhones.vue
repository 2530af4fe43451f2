<script setup lang="ts">
import { onMounted } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRecord } from '../../record/store'
import StateOf from '../../people/StateOf.vue'
import { usePeople } from '../../people/store'
import { ask } from '../../ui/ask'
import { attempt } from '../../ui/fault'
import { day, stamp } from '../../ui/time'
import type { EnrolledPhone, ID, PhoneInvitation } from '../../wire/types'
import { useInvitations } from './store'

/** Invitations that can still be used, and the phones that have enrolled. */
const emit = defineEmits<{ show: [ID] }>()
const { t } = useI18n()
const record = useRecord()
const store = useInvitations()
const people = usePeople()
onMounted(() => attempt(() => people.loadAway())) // when phones that are off were last online
const whom = (i: PhoneInvitation) => (i.user ? record.personOf(i.user) : i.team ?? '')
async function withdraw(i: PhoneInvitation) {
  if (await ask(t('invite.withdraw_sure', { whom: whom(i) }), t('invite.withdraw'), true)) await attempt(() => store.withdraw(i))
}
const inviteAgain = (p: EnrolledPhone) => attempt(async () => emit('show', await store.inviteAgain(p)))
</script>

<template>
  <section>
    <template v-if="store.open.length">
      <h3>{{ $t('invite.open') }}</h3>
      <table><tbody><tr v-for="i in store.open" :key="i.id" :data-testid="`invitation-${i.id}`">
        <td><b>{{ whom(i) }}</b></td><td>{{ $t('invite.used', { n: i.used, of: i.uses, end: stamp(i.ends) }) }}</td>
        <td class="dim">{{ record.personOf(i.by) }}</td>
        <td>
          <span class="row">
            <button class="small" @click="emit('show', i.id)">{{ $t('invite.show') }}</button>
            <button class="small" @click="withdraw(i)">{{ $t('invite.withdraw') }}</button>
          </span>
        </td>
      </tr></tbody></table>
    </template>
    <h3>{{ $t('invite.enrolled', { n: store.enrolled.length }) }}</h3>
    <div class="scroll phones"><table><tbody><tr v-for="p in [...store.lost, ...store.enrolled]" :key="p.id" :data-testid="`phone-${p.id}`">
      <td><b>{{ record.nameOf(p.unit) }}</b> <span class="num">{{ p.unit }}</span></td>
      <td class="dim">{{ p.team ? record.units.get(p.unit)?.org : p.name }}</td><td><StateOf :unit="p.unit" /></td>
      <td v-if="p.revoked" class="warn">{{ $t('invite.lost') }}</td>
      <td v-else class="dim">
        {{ $t('invite.since', { at: stamp(p.at) }) }}<template v-if="p.ends"> · {{ $t('invite.until', { at: day(p.ends) }) }}</template>
      </td>
      <td>
        <span class="row">
          <button v-if="p.revoked" class="small primary" data-testid="phone-again" @click="inviteAgain(p)">
            {{ $t('invite.again') }}
          </button>
          <button v-else class="small danger" data-testid="phone-revoke" @click="attempt(() => store.revoke(p))">
            {{ $t('invite.revoke') }}
          </button>
          <button v-if="p.team" class="small" data-testid="owner-revoke" @click="attempt(() => store.revokeOwner(p))">
            {{ $t('invite.revoke_owner') }}
          </button>
        </span>
      </td>
    </tr></tbody></table><p v-if="!store.enrolled.length && !store.lost.length" class="empty">{{ $t('invite.nobody') }}</p></div>
  </section>
</template>

<style scoped>.phones { max-height: 16rem; } h3 { margin: 1rem 0 .3rem; } td .row { justify-content: flex-end; }</style>
