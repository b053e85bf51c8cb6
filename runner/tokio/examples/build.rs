//! Generates code for the gRPC services. `protox` parses the `.proto` files, so `protoc` is not needed.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    for file in ["proto/store.proto", "proto/greeter.proto"] {
        println!("cargo::rerun-if-changed={file}");
        tonic_prost_build::configure().compile_fds(protox::compile([file], ["proto"])?)?;
    }
    Ok(())
}
