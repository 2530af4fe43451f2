import type { Refusals } from './table'

/** Refusals of a request's form, which only a faulty or outdated page or program gets. */
export const requests: Refusals = {
  bad_content_type: [
    '服务器不接受这种内容格式，名单请用 .xlsx 或 CSV',
    'The server doesn’t take this type of content. A list must be .xlsx or CSV',
  ],
  bad_id: ['编号格式不对，请刷新页面后重试', 'The ID is malformed. Reload the page and try again'],
  'id_taken key_used request_used': [
    '这个请求编号已用于别的操作，请刷新页面后重试',
    'This request’s ID was used for another action. Reload the page and try again',
  ],
  bad_key: [
    '请求编号无效，或密钥文件里没有可用的 SM2 密钥',
    'The request’s key is invalid, or the key file has no usable SM2 key',
  ],
  'bad_json bad_message bad_payload bad_command bad_body bad_request': [
    '服务器读不懂发去的内容，请刷新页面后重试', 'The server can’t read what was sent. Reload the page and try again',
  ],
  bad_query: [
    '查询条件无效或超出范围，请修改后重试', 'A search condition is invalid or out of range. Change it and try again',
  ],
  key_mismatch: [
    '请求的地址和内容不是同一个对象，请刷新页面',
    'The request’s address and content name different things. Reload the page',
  ],
  'bad_batch empty_batch': [
    '批量操作是空的，或其中一项格式不对', 'The batch is empty, or one of its commands is malformed',
  ],
  'bad_offer bad_sdp': [
    '浏览器的音视频协商失败，请刷新页面或换用新版浏览器',
    'The browser’s offer of audio and video is unusable. Reload the page, or use a newer browser',
  ],
  broken_off: ['传输中途断开，请重试', 'The transfer broke off. Try again'],
  'hello_twice no_hello': [
    '与服务器的连接没有正确建立，请刷新页面', 'The connection to the server wasn’t set up properly. Reload the page',
  ],
  no_websocket: [
    '此地址只接受 WebSocket 连接，请检查代理服务器的设置',
    'This address takes only WebSockets. Check the proxy’s settings',
  ],
  use_http: [
    '此操作不能通过实时连接发送，请刷新页面后重试',
    'This request can’t go by the live connection. Reload the page and try again',
  ],
  foreign_origin: [
    '请求来自别的网页。请直接用本站点的地址打开', 'The request came from another page. Open the site’s own address',
  ],
  events_ahead: [
    '站点已从备份恢复，页面内容需要重新加载', 'The site was restored from a backup, so the page has to load again',
  ],
  events_trimmed: ['离线太久，页面内容需要重新加载', 'The page was offline for too long, and has to load again'],
  'unknown_command unknown_field unknown_request': [
    '有节点的版本较旧，还不支持此操作。请先升级所有节点',
    'A node’s release doesn’t know this action. Upgrade all nodes first',
  ],
  bad_state: ['不能改成这个状态', 'This state can’t be set'],
  bad_time: [
    '时间无效或晚于现在，请核对填写的时间和本机时钟',
    'The time is invalid or in the future. Check it, and this device’s clock',
  ],
  bad_position: ['位置无效，须为有效的经度和纬度', 'The location isn’t a valid latitude and longitude'],
  bad_path: ['路径超过 100 字节', 'The path is longer than 100 bytes'],
  bad_audit: [
    '审计记录的内容无效，或一次超过 500 条', 'The audit entry is invalid, or there are more than 500 at once',
  ],
  bad_seen: [
    '在线记录缺少时间或方式，或一次超过 500 条',
    'A report of presence lacks its time or way, or there are more than 500 at once',
  ],
  'bad_secret bad_token': [
    '密码或令牌的保存格式不对，或有效期已过', 'The password or token has the wrong form, or has expired',
  ],
  not_a_message: ['这项操作不是消息，不能暂存', 'This command is no message, so it can’t be held'],
  timeout: [
    '服务器没有按时答复，操作可能已经生效。请先查看结果，再决定是否重试',
    'The server didn’t answer in time, but the action may have been carried out. Check before you try again',
  ],
  'overloaded too_many_pending log_busy': ['服务器负载过高，请稍后再试', 'The server is overloaded. Try again shortly'],
  too_many_connections: [
    '连接过多（每个用户最多 16 个），请关闭不用的页面',
    'Too many connections (16 for each user). Close pages that you don’t use',
  ],
  too_many_tickets: ['同时打开的播放链接过多，请稍后再试', 'Too many links for playing are open. Try again shortly'],
  metrics: [
    '读取监控指标需要监控令牌，或有权查看状态的接入密钥',
    'Metrics need their token, or an API key that may see the status',
  ],
}
