<script setup lang="ts">
import { computed } from 'vue'
import { useCalls } from '../calls/store'
import { useMessages } from '../messages/store'
import { inBook as onlyInAddressBook } from '../record/find'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import { go } from '../ui/view'
import type { Person } from './book'
import { callPerson } from './call'
import { usePeople } from './store'

/** Buttons to call a person here, to dial a mobile number, or to write. */
const props = defineProps<{ person: Person; rings: boolean }>()
const calls = useCalls()
const messages = useMessages()
const session = useSession()
const people = usePeople()
const hasRadio = () => !!people.contacts.get(props.person.number)?.radios?.some((r) => !r.startsWith('北斗:'))
const mayRing = computed(() => props.rings || (session.has('dial_out') && !props.person.mobiles.length && hasRadio()))
const call = () => attempt(() => callPerson(props.person.number))
const dial = (digits: string) => attempt(() => calls.place({ digits }))
function write(): void { messages.writeTo(props.person.number); go('messages') }
</script>

<template>
  <span class="row reach">
    <button
      v-if="person.number !== session.unit && !onlyInAddressBook(person.number)" class="small" :class="{ primary: rings }" :disabled="!mayRing"
      :title="$t(mayRing ? 'people.call_hint' : 'people.no_ring')" :data-testid="`call-${person.number}`" @click="call"
    >
      <Icon name="phone" /> {{ $t('people.call') }}
    </button>
    <button
      v-for="m in person.mobiles" :key="m" class="small" :disabled="!session.has('dial_out')"
      :title="$t(session.has('dial_out') ? 'people.mobile' : 'people.no_out', { number: m })" :data-testid="`dial-${m}`" @click="dial(m)"
    >
      <Icon name="phone" /> {{ m }}
    </button>
    <button v-if="!onlyInAddressBook(person.number)" class="small" :data-testid="`write-${person.number}`" @click="write">
      <Icon name="mail" /> {{ $t('people.write') }}
    </button>
  </span>
</template>

<style scoped>.reach { gap: .3rem; }</style>
