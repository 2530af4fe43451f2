<script setup lang="ts">
import { computed, onMounted, onUnmounted, ref } from 'vue'
import { useRecord } from '../../record/store'
import { useSession } from '../../session/store'
import { attempt } from '../../ui/fault'
import Modal from '../../ui/Modal.vue'
import NumberPicker from '../../ui/NumberPicker.vue'
import type { ID, Num } from '../../wire/types'
import EnrolledPhones from './EnrolledPhones.vue'
import InvitationSheet from './InvitationSheet.vue'
import { useInvitations } from './store'

/** Invites the phones of a person or of a team, and shows who has enrolled. */
const props = defineProps<{ user?: string; groups?: Num[] }>()
const emit = defineEmits<{ close: [] }>()
const record = useRecord()
const session = useSession()
const store = useInvitations()
// Inviting a team needs the right 'patch'; inviting one person needs 'admin_users'.
const forOnePerson = ref(!!props.user || !session.has('patch'))
const user = ref(props.user ?? '')
const groups = ref<Num[]>(props.groups ?? [])
const team = ref('')
const uses = ref(20)
const validHours = ref(24)
/** How long the phones stay enrolled. 0 means as long as the site allows. */
const enrolmentDays = ref(forOnePerson.value ? 0 : 7)
const shown = ref<ID>()
const sheet = computed(() => store.invitations.find((i) => i.id === shown.value))
const users = computed(() => [...record.users.values()].filter((u) => !u.disabled)
  .sort((a, b) => record.personOf(a.name).localeCompare(record.personOf(b.name), 'zh')))
const ready = computed(() => (forOnePerson.value ? !!user.value : groups.value.length > 0))
let unfollow = () => {}
onMounted(() => { unfollow = store.follow() })
onUnmounted(() => unfollow())

const create = () => attempt(async () => {
  const invitee = forOnePerson.value ? { user: user.value } : { groups: groups.value, team: team.value.trim(), uses: uses.value }
  shown.value = (await store.invite({ ...invitee, minutes: validHours.value * 60, days: enrolmentDays.value })).id
})
</script>

<template>
  <Modal :title="$t('invite.title')" wide @close="emit('close')">
    <InvitationSheet v-if="sheet" :invitation="sheet" @back="shown = undefined" />
    <form v-else id="invite" class="form noprint" @submit.prevent="create">
      <div v-if="session.has('patch') && session.has('admin_users')" class="row" role="radiogroup" :aria-label="$t('invite.whom')">
        <label class="inline"><input v-model="forOnePerson" type="radio" :value="false" data-testid="invite-team" />{{ $t('invite.team') }}</label>
        <label class="inline"><input v-model="forOnePerson" type="radio" :value="true" data-testid="invite-person" />{{ $t('invite.person') }}</label>
      </div>
      <label v-if="forOnePerson" class="field"><span>{{ $t('invite.user') }}</span>
        <select v-model="user" required data-testid="invite-user">
          <option v-for="u in users" :key="u.name" :value="u.name">{{ record.personOf(u.name) }}（{{ u.name }}）</option>
        </select></label>
      <template v-else>
        <div class="field"><span>{{ $t('invite.groups') }}</span><NumberPicker v-model="groups" :kinds="['group']" /></div>
        <div class="row">
          <label class="field grow">
            <span>{{ $t('invite.name') }}</span><input v-model="team" maxlength="40" :placeholder="groups[0] ? record.nameOf(groups[0]) : ''" />
          </label>
          <label class="field">
            <span>{{ $t('invite.uses') }}</span>
            <input v-model.number="uses" type="number" min="1" max="500" required data-testid="invite-uses" />
          </label>
        </div>
      </template>
      <div class="row">
        <label class="field"><span>{{ $t('invite.valid') }}</span><select v-model="validHours">
          <option v-for="h in [1, 24, 72, 168]" :key="h" :value="h">{{ $t(`invite.hours.h${h}`) }}</option>
        </select></label>
        <label class="field"><span>{{ $t('invite.lasts') }}</span><select v-model="enrolmentDays">
          <option v-for="d in [1, 7, 30, 0]" :key="d" :value="d">{{ $t(`invite.days.d${d}`) }}</option>
        </select></label>
        <span class="grow"></span>
        <button class="primary" :disabled="!ready" data-testid="invite-create">{{ $t('invite.create') }}</button>
      </div>
      <p class="dim">{{ $t(forOnePerson ? 'invite.person_hint' : 'invite.team_hint') }}</p>
    </form>
    <EnrolledPhones class="noprint" @show="shown = $event" />
  </Modal>
</template>
