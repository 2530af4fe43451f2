<script setup lang="ts">
import { computed, ref } from 'vue'
import { inBook, siteOf } from '../../record/find'
import { useRecord } from '../../record/store'
import { useSession } from '../../session/store'
import { attempt } from '../../ui/fault'
import Modal from '../../ui/Modal.vue'
import NumberPicker from '../../people/NumberPicker.vue'
import type { Num } from '../../wire/types'
import InviteDialog from './InviteDialog.vue'
import { useInvitations } from './store'
import { useVetting } from './vetting'

/** On a person's card: gives them a code, vouches for them, or merges their entry into another. */
const props = defineProps<{ unit: Num }>()
const emit = defineEmits<{ merged: [Num] }>()
const [record, session, vetting, invitations] = [useRecord(), useSession(), useVetting(), useInvitations()]
const entry = computed(() => record.units.get(props.unit))
const offered = computed(() => entry.value?.kind === 'person' && (invitations.mayInvite || session.has('admin_objects'))
  && (inBook(props.unit) || siteOf(props.unit) === session.site?.number))
const dialog = ref<'invite' | 'merge'>()
const into = ref<Num[]>([])
async function merge() {
  const kept = await vetting.merge(props.unit, into.value[0])
  if (!kept) return
  dialog.value = undefined
  emit('merged', kept.number)
}
</script>

<template>
  <div v-if="offered" class="row">
    <button
      v-if="entry?.self_named && session.has('patch')" class="small" data-testid="card-vouch"
      @click="attempt(() => vetting.vouch(unit))"
    >
      {{ $t('vet.vouch') }}
    </button>
    <button v-else-if="invitations.mayInvite" class="small" data-testid="card-invite" @click="dialog = 'invite'">
      {{ $t('invite.title') }}
    </button>
    <button class="small" data-testid="card-merge" @click="dialog = 'merge'">{{ $t('vet.double') }}</button>
  </div>
  <InviteDialog v-if="dialog === 'invite'" :person="unit" @close="dialog = undefined" />
  <Modal v-if="dialog === 'merge'" :title="$t('vet.double')" @close="dialog = undefined">
    <p>{{ $t('vet.which', { whom: vetting.described(unit) }) }}</p>
    <NumberPicker v-model="into" :kinds="['unit']" :except="[unit]" single book own />
    <template #actions>
      <button class="primary" :disabled="!into.length" data-testid="merge-go" @click="attempt(merge)">
        {{ $t('vet.merge') }}
      </button>
    </template>
  </Modal>
</template>
