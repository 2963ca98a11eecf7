//! Runs the requests of ../../client.ts with zookeeper-client, which drops its connection at a reply that it does not expect.

use std::time::Duration;

use tokio::io::{AsyncBufReadExt, BufReader, stdin};
use zookeeper_client::{
    Acl, Acls, AuthId, Client, CreateMode, Error, EventType, OneshotWatcher, Permission, SessionState,
};

fn describe(data: &[u8]) -> String {
    format!("{} {}", data.len(), adler2::adler32_slice(data))
}

async fn report_event(watcher: OneshotWatcher) {
    let event = watcher.changed().await;
    let code = match event.event_type {
        EventType::NodeDeleted => 2,
        EventType::NodeDataChanged => 3,
        _ => return,
    };
    println!("event {code} {}", event.path);
}

async fn run(client: &Client, operation: &str, path: &str, numbers: [usize; 5]) -> Result<String, Error> {
    let [bytes, seed, mode, ttl_ms, count] = numbers;
    let data = || (seed..seed + bytes).map(|value| (value % 251) as u8).collect::<Vec<_>>();
    match operation {
        "create" => {
            let reader = |index| Acl::new(Permission::READ, AuthId::new("digest", &format!("user-{index}:hash")));
            let acl: Vec<_> = Acls::anyone_all().iter().cloned().chain((0..count).map(reader)).collect();
            let mode = match mode {
                1 => CreateMode::Ephemeral,
                4 => CreateMode::Container,
                _ => CreateMode::Persistent,
            };
            let mut options = mode.with_acls(Acls::new(&acl));
            if ttl_ms > 0 {
                options = options.with_ttl(Duration::from_millis(ttl_ms as u64));
            }
            client.create(path, &data(), &options).await?;
        }
        "set" => return Ok(client.set_data(path, &data(), None).await?.version.to_string()),
        "get" => return Ok(describe(&client.get_data(path).await?.0)),
        "watch" => {
            let (data, _, watcher) = client.get_and_watch_data(path).await?;
            tokio::spawn(report_event(watcher));
            return Ok(describe(&data));
        }
        "children" => return Ok(client.list_children(path).await?.len().to_string()),
        "acl" => return Ok(client.get_acl(path).await?.0.len().to_string()),
        "delete" => client.delete(path, None).await?,
        "sync" => client.sync(path).await?,
        "auth" => client.auth("digest", path.as_bytes()).await?,
        "multi" => {
            let mut multi = client.new_multi_writer();
            let options = CreateMode::Persistent.with_acls(Acls::creator_all());
            for index in 0..count {
                multi.add_create(&format!("{path}/{index}"), &[], &options)?;
            }
            multi.commit().await?;
        }
        _ => panic!("{operation}"),
    }
    Ok(String::new())
}

async fn answer(client: Client, line: String) {
    let words: Vec<_> = line.split(' ').collect();
    let numbers = std::array::from_fn(|index| words[3 + index].parse().unwrap());
    let result = match run(&client, words[1], words[2], numbers).await {
        Ok(result) => format!("0 {result}"),
        Err(Error::ConnectionLoss | Error::Custom(_)) => "-4".into(),
        Err(Error::BadArguments(_)) => "-8".into(),
        Err(Error::NoNode) => "-101".into(),
        Err(Error::NodeExists) => "-110".into(),
        Err(Error::SessionExpired) => "-112".into(),
        Err(error) => format!("-1 {error}"),
    };
    println!("{} {result}", words[0]);
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let arguments: Vec<_> = std::env::args().collect();
    let timeout = Duration::from_millis(arguments[2].parse()?);
    let client = Client::connector().with_session_timeout(timeout).connect(&arguments[1]).await?;
    let mut states = client.state_watcher();
    println!("state connected");
    let reporter = tokio::spawn(async move {
        loop {
            match states.changed().await {
                SessionState::SyncConnected => println!("state connected"),
                SessionState::Disconnected => println!("state disconnected"),
                _ => break println!("state expired"),
            }
        }
    });
    let mut lines = BufReader::new(stdin()).lines();
    while let Some(line) = lines.next_line().await? {
        tokio::spawn(answer(client.clone(), line));
    }
    // This closes the session.
    drop(client);
    Ok(reporter.await?)
}
